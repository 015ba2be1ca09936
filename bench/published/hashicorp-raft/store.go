package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"sync"

	"github.com/hashicorp/raft"
)

// A command is one entry of the log. Reads are commands too, which makes them linearizable.
type command struct {
	Op    string `json:"op"`
	Key   string `json:"key"`
	From  int64  `json:"from,omitempty"`
	Value int64  `json:"value,omitempty"`
}

// A store is the map that Raft replicates.
type store struct {
	mu     sync.Mutex
	values map[string]int64
}

// get returns the value in this node's copy, or nil if there is none.
func (s *store) get(key string) any {
	s.mu.Lock()
	defer s.mu.Unlock()
	if value, found := s.values[key]; found {
		return value
	}
	return nil
}

// Apply runs a committed command, and returns its result or an error.
func (s *store) Apply(entry *raft.Log) any {
	var c command
	if err := json.Unmarshal(entry.Data, &c); err != nil {
		return err
	}
	if c.Op == "read" {
		return s.get(c.Key)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch c.Op {
	case "write":
		s.values[c.Key] = c.Value
	case "cas":
		if value, found := s.values[c.Key]; !found || value != c.From {
			return false
		}
		s.values[c.Key] = c.Value
	case "delete":
		delete(s.values, c.Key)
	default:
		return fmt.Errorf("unknown operation %q", c.Op)
	}
	return true
}

// Snapshot copies the map, because Apply goes on while the snapshot is written.
func (s *store) Snapshot() (raft.FSMSnapshot, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return snapshot(maps.Clone(s.values)), nil
}

// Restore replaces the whole map with a snapshot.
func (s *store) Restore(source io.ReadCloser) error {
	defer source.Close()
	values := map[string]int64{}
	if err := json.NewDecoder(source).Decode(&values); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.values = values
	return nil
}

type snapshot map[string]int64

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	if err := json.NewEncoder(sink).Encode(s); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

func (snapshot) Release() {}
