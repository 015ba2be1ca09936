// This is a faultline client. Replace the requests with those of your system, or with calls of your driver.
//
// Keys are strings and values are integers. Return every error: faultline needs to see them.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
)

func main() {
	Serve(Exports{
		"connect": connect,
		"read":    (*client).read,
		"write":   (*client).write,
		"scan":    (*client).scan,  // remove it if the keys have no order
		"batch":   (*client).batch, // remove it if there are no atomic batches
		// "setup":   (*client).setup,   // creates tables, once before the load
		// "cas":     (*client).cas,     // cas(ctx, key, from, to) reports whether the value was from and is now to
		// "nodes":   []string{"db"},    // the services that clients connect to, if faultline guesses wrong
		// "promise": "monotonic-reads", // if reads may lag behind
	})
}

var errNotFound = errors.New("the server answered with status 404")

type client struct {
	url  string
	http *http.Client
}

// connect opens one client's connection. node.Env has the variables of the node's service, including its passwords.
func connect(node Node) (*client, error) {
	return &client{url: "http://" + node.Address() + "/kv/", http: &http.Client{Transport: &http.Transport{}}}, nil
}

// Close is called when the connection is no longer needed.
func (c *client) Close() error {
	c.http.CloseIdleConnections()
	return nil
}

// read returns the stored value, or nil if there is none.
func (c *client) read(ctx context.Context, key string) (*int, error) {
	body, err := c.send(ctx, http.MethodGet, key, "")
	if errors.Is(err, errNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	value, err := strconv.Atoi(body)
	return &value, err
}

// write returns once the system has acknowledged the write.
func (c *client) write(ctx context.Context, key string, value int) error {
	_, err := c.send(ctx, http.MethodPut, key, strconv.Itoa(value))
	return err
}

// scan returns up to limit pairs of a key and its value, from from to before to. If backward, the last comes first.
func (c *client) scan(ctx context.Context, from, to string, limit int, backward bool) ([][2]any, error) {
	query := fmt.Sprintf("?from=%s&to=%s&limit=%d&backward=%t", from, to, limit, backward)
	body, err := c.send(ctx, http.MethodGet, query, "")
	if err != nil {
		return nil, err
	}
	// An empty result must not be nil, which would become null.
	pairs := [][2]any{}
	for line := range strings.Lines(body) {
		var key string
		var value int
		if _, err := fmt.Sscan(line, &key, &value); err != nil {
			return nil, err
		}
		pairs = append(pairs, [2]any{key, value})
	}
	return pairs, nil
}

// batch applies all steps or none. Each is a write, unless the client also exports deleteKey.
func (c *client) batch(ctx context.Context, steps []Step) error {
	var lines strings.Builder
	for _, step := range steps {
		fmt.Fprintln(&lines, step.Key, step.Value)
	}
	_, err := c.send(ctx, http.MethodPost, "", lines.String())
	return err
}

func (c *client) send(ctx context.Context, method, key, body string) (string, error) {
	request, err := http.NewRequestWithContext(ctx, method, c.url+key, strings.NewReader(body))
	if err != nil {
		return "", err
	}
	response, err := c.http.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	if response.StatusCode == http.StatusNotFound {
		return "", errNotFound
	}
	if response.StatusCode >= http.StatusMultipleChoices {
		return "", fmt.Errorf("the server answered with status %d", response.StatusCode)
	}
	return strings.TrimSpace(string(answer)), err
}
