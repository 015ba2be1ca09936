package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/hashicorp/raft"
)

// This limits the wait for Raft to accept a request, and not the wait for the commit.
const enqueueTimeout = time.Second

// An api serves the map and Raft's administrative calls over HTTP.
type api struct {
	raft    *raft.Raft
	store   *store
	servers []raft.Server
}

func (a *api) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("POST /apply", handler(a.apply))
	mux.Handle("GET /replica/{key}", handler(a.replica))
	mux.Handle("GET /status", handler(a.status))
	mux.Handle("POST /snapshot", handler(a.snapshot))
	mux.Handle("POST /transfer/{id}", handler(a.transfer))
	mux.Handle("GET /members", handler(a.members))
	mux.Handle("PUT /members/{id}", handler(a.add))
	mux.Handle("DELETE /members/{id}", handler(a.remove))
	return mux
}

// A handler answers with its result as JSON. Status 421 means that Raft refused the request, so it had no effect.
type handler func(*http.Request) (any, error)

func (h handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	result, err := h(r)
	switch {
	case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrLeadershipTransferInProgress):
		http.Error(w, err.Error(), http.StatusMisdirectedRequest)
	case err != nil:
		http.Error(w, err.Error(), http.StatusInternalServerError)
	default:
		json.NewEncoder(w).Encode(result)
	}
}

func (a *api) apply(r *http.Request) (any, error) {
	data, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, err
	}
	future := a.raft.Apply(data, enqueueTimeout)
	if err := future.Error(); err != nil {
		return nil, err
	}
	if err, failed := future.Response().(error); failed {
		return nil, err
	}
	return future.Response(), nil
}

func (a *api) replica(r *http.Request) (any, error) {
	return a.store.get(r.PathValue("key")), nil
}

// Stats does not read the role and the term atomically, so status asks until the term stays the same.
func (a *api) status(*http.Request) (any, error) {
	for {
		term := a.raft.Stats()["term"]
		stats := a.raft.Stats()
		if stats["term"] == term {
			return map[string]any{
				"role":   strings.ToLower(stats["state"]),
				"term":   json.Number(term),
				"commit": json.Number(stats["commit_index"]),
			}, nil
		}
	}
}

func (a *api) snapshot(*http.Request) (any, error) {
	return true, a.raft.Snapshot().Error()
}

func (a *api) transfer(r *http.Request) (any, error) {
	server, err := a.server(r.PathValue("id"))
	if err != nil {
		return nil, err
	}
	return true, a.raft.LeadershipTransferToServer(server.ID, server.Address).Error()
}

func (a *api) members(*http.Request) (any, error) {
	future := a.raft.GetConfiguration()
	if err := future.Error(); err != nil {
		return nil, err
	}
	ids := []raft.ServerID{}
	for _, server := range future.Configuration().Servers {
		ids = append(ids, server.ID)
	}
	return ids, nil
}

func (a *api) add(r *http.Request) (any, error) {
	server, err := a.server(r.PathValue("id"))
	if err != nil {
		return nil, err
	}
	return true, a.raft.AddVoter(server.ID, server.Address, 0, enqueueTimeout).Error()
}

func (a *api) remove(r *http.Request) (any, error) {
	return true, a.raft.RemoveServer(raft.ServerID(r.PathValue("id")), 0, enqueueTimeout).Error()
}

func (a *api) server(id string) (raft.Server, error) {
	for _, server := range a.servers {
		if server.ID == raft.ServerID(id) {
			return server, nil
		}
	}
	return raft.Server{}, fmt.Errorf("unknown server %q", id)
}
