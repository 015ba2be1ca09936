// This file serves a client's functions to faultline over the standard streams. There is no need to edit it.

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"reflect"
	"runtime/debug"
	"strconv"
	"strings"
	"sync"
)

// Exports maps names to functions, to settings, and to further Exports, which are groups.
//
// A function may take a context anywhere among its parameters. It is canceled only if the call times out.
// A function returns an error, a value, or both. A bool after the value says whether there is one.
type Exports map[string]any

// An Endpoint is the address of a node.
type Endpoint struct {
	Host string `json:"host"`
	Port int    `json:"port"`
}

// Address returns "host:port".
func (e Endpoint) Address() string {
	return net.JoinHostPort(e.Host, strconv.Itoa(e.Port))
}

// A Node is a node of the system under test.
type Node struct {
	Endpoint
	Name    string            `json:"name"`
	Service string            `json:"service"`
	Tier    string            `json:"tier"`
	Env     map[string]string `json:"env"`
	Argv    []string          `json:"argv"`
	Seeds   []Endpoint        `json:"seeds"`
	Options map[string]any    `json:"options"`
}

// A Step is one step of a transaction. F is "r", "w" or "append", or in a log "send", "poll" or "abort".
// In a batch, it is "write" or "deleteKey".
type Step struct {
	F, Key string
	Value  int
}

// UnmarshalJSON reads the form [f, key, value].
func (s *Step) UnmarshalJSON(data []byte) error {
	return json.Unmarshal(data, &[]any{&s.F, &s.Key, &s.Value})
}

// Failed is the error of an operation that certainly had no effect, as in Failed("not-leader").
// Any other error leaves the outcome unknown.
type Failed string

func (f Failed) Error() string { return string(f) }

// Partial adds the results of a transaction's first steps to the error that has ended it, which may be a Failed.
type Partial struct {
	Err     error
	Results any
}

func (p Partial) Error() string { return p.Err.Error() }

func (p Partial) Unwrap() error { return p.Err }

// Serve answers calls until faultline is done. From then on, whatever is printed goes to standard error.
func Serve(exports Exports) {
	s := &faultlineServer{output: os.Stdout, functions: map[string]reflect.Value{}, settings: map[string]any{}}
	os.Stdout = os.Stderr
	s.add("", exports)
	for input := json.NewDecoder(os.Stdin); ; {
		var request faultlineRequest
		if input.Decode(&request) != nil {
			return
		}
		s.start(request)
	}
}

type faultlineRequest struct {
	Call       int
	Cancel     *int
	F          string
	Args       []json.RawMessage
	Connection int
	Keep       bool
}

type faultlineAnswer struct {
	Answer  int     `json:"answer"`
	Value   any     `json:"value,omitempty"`
	Error   *string `json:"error,omitempty"`
	Failed  Failed  `json:"failed,omitempty"`
	Partial any     `json:"partial,omitempty"`
}

type faultlineServer struct {
	output      *os.File
	functions   map[string]reflect.Value
	settings    map[string]any
	connections sync.Map
	cancels     sync.Map
}

var (
	contextType = reflect.TypeOf((*context.Context)(nil)).Elem()
	errorType   = reflect.TypeOf((*error)(nil)).Elem()
)

func (s *faultlineServer) add(prefix string, exports Exports) {
	for name, value := range exports {
		if group, ok := value.(Exports); ok {
			s.add(name+".", group)
		} else if function := reflect.ValueOf(value); function.Kind() == reflect.Func {
			s.functions[prefix+name] = function
		} else {
			s.settings[prefix+name] = value
		}
	}
}

func (s *faultlineServer) start(request faultlineRequest) {
	if request.Cancel != nil {
		if cancel, ok := s.cancels.Load(*request.Cancel); ok {
			cancel.(context.CancelFunc)()
		}
		return
	}
	ctx, cancel := context.WithCancel(context.Background())
	s.cancels.Store(request.Call, cancel)
	go func() {
		defer s.cancels.Delete(request.Call)
		value, err := s.perform(ctx, request)
		s.answer(request.Call, value, err)
	}()
}

func (s *faultlineServer) answer(call int, value any, err error) {
	answer := faultlineAnswer{Answer: call, Value: value}
	if text, ok := value.([]byte); ok {
		answer.Value = string(text)
	}
	if err != nil {
		message := err.Error()
		answer = faultlineAnswer{Answer: call, Error: &message}
		errors.As(err, &answer.Failed)
		var partial Partial
		if errors.As(err, &partial) {
			answer.Partial = partial.Results
		}
	}
	line, err := json.Marshal(answer)
	if err != nil {
		s.answer(call, nil, err)
		return
	}
	// A file keeps concurrent writes apart.
	fmt.Fprintf(s.output, "\n%s\n", line)
}

func (s *faultlineServer) perform(ctx context.Context, request faultlineRequest) (value any, err error) {
	defer func() {
		if problem := recover(); problem != nil {
			debug.PrintStack()
			err = fmt.Errorf("panic: %v", problem)
		}
	}()
	if request.F == "hello" {
		return s.describe(), nil
	}
	connection, _ := s.connections.Load(request.Connection)
	if request.F == "close" {
		if !request.Keep {
			s.connections.Delete(request.Connection)
		}
		return nil, closeConnection(ctx, connection)
	}
	value, err = callFunction(ctx, s.functions[request.F], connection, request.Args)
	if err == nil && strings.HasSuffix("."+request.F, ".connect") {
		s.connections.Store(request.Connection, value)
		return nil, nil
	}
	return value, err
}

func (s *faultlineServer) describe() any {
	counts := map[string]int{}
	for name, function := range s.functions {
		counts[name] = 0
		for i := 0; i < function.Type().NumIn(); i++ {
			if function.Type().In(i) != contextType {
				counts[name]++
			}
		}
	}
	return map[string]any{"functions": counts, "settings": s.settings}
}

func closeConnection(ctx context.Context, connection any) error {
	switch closer := connection.(type) {
	case io.Closer:
		return closer.Close()
	case interface{ Close(context.Context) error }:
		return closer.Close(ctx)
	case interface{ Close() }:
		closer.Close()
	}
	return nil
}

func callFunction(ctx context.Context, function reflect.Value, connection any, args []json.RawMessage) (any, error) {
	in := make([]reflect.Value, function.Type().NumIn())
	for i := range in {
		switch parameter := function.Type().In(i); {
		case parameter == contextType:
			in[i] = reflect.ValueOf(ctx)
		case connection != nil:
			in[i], connection = reflect.ValueOf(connection), nil
		case len(args) == 0:
			in[i] = reflect.Zero(parameter)
		default:
			arg := reflect.New(parameter)
			if err := json.Unmarshal(args[0], arg.Interface()); err != nil {
				return nil, err
			}
			in[i], args = arg.Elem(), args[1:]
		}
	}
	return resultOf(function.Call(in))
}

func resultOf(results []reflect.Value) (any, error) {
	var values []any
	for _, result := range results {
		if !result.Type().Implements(errorType) {
			values = append(values, result.Interface())
		} else if !result.IsZero() {
			return nil, result.Interface().(error)
		}
	}
	if len(values) == 0 || len(values) == 2 && values[1] == false {
		return nil, nil
	}
	return values[0], nil
}
