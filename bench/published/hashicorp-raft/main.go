// This program serves a map that hashicorp/raft replicates.
package main

import (
	"context"
	"errors"
	"flag"
	"log"
	"net"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

const (
	retainedSnapshots = 2
	pooledConnections = 3
	transportTimeout  = 10 * time.Second
)

var (
	id          = flag.String("id", "", "the ID of this node")
	dataDir     = flag.String("data", "", "the folder for the log and the snapshots")
	listen      = flag.String("listen", "", "the address to listen at for clients")
	listenPeers = flag.String("listen-peers", "", "the address to listen at for other nodes")
	advertise   = flag.String("advertise", "", "the address at which other nodes reach this one")
	cluster     = flag.String("cluster", "", "all nodes, as ID=ADDRESS,ID=ADDRESS")
	marker      = flag.String("marker", "", "a file outside the data folder that records the first start")
)

func main() {
	flag.Parse()
	log.SetOutput(os.Stdout)
	if err := run(); err != nil {
		log.Fatal(err)
	}
}

func run() error {
	stopped, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, os.Interrupt)
	defer stop()

	logs, err := raftboltdb.NewBoltStore(filepath.Join(*dataDir, "raft.db"))
	if err != nil {
		return err
	}
	defer logs.Close()
	snapshots, err := raft.NewFileSnapshotStore(*dataDir, retainedSnapshots, os.Stdout)
	if err != nil {
		return err
	}
	address, err := net.ResolveTCPAddr("tcp", *advertise)
	if err != nil {
		return err
	}
	transport, err := raft.NewTCPTransport(*listenPeers, address, pooledConnections, transportTimeout, os.Stdout)
	if err != nil {
		return err
	}
	defer transport.Close()

	servers := parseServers(*cluster)
	if isFirstStart() {
		err := raft.BootstrapCluster(config(), logs, logs, snapshots, transport, raft.Configuration{Servers: servers})
		if err != nil && !errors.Is(err, raft.ErrCantBootstrap) {
			return err
		}
		if err := os.WriteFile(*marker, nil, 0o644); err != nil {
			return err
		}
	}
	values := &store{values: map[string]int64{}}
	node, err := raft.NewRaft(config(), values, logs, logs, snapshots, transport)
	if err != nil {
		return err
	}

	service := &api{raft: node, store: values, servers: servers}
	server := &http.Server{Addr: *listen, Handler: service.routes()}
	context.AfterFunc(stopped, func() { server.Close() })
	err = server.ListenAndServe()
	if errors.Is(err, http.ErrServerClosed) {
		err = nil
	}
	return errors.Join(err, node.Shutdown().Error())
}

// config keeps the defaults, except that the log is short enough for a test to see snapshots.
func config() *raft.Config {
	c := raft.DefaultConfig()
	c.LocalID = raft.ServerID(*id)
	c.LogOutput = os.Stdout
	c.SnapshotThreshold = 100
	c.SnapshotInterval = 250 * time.Millisecond
	c.TrailingLogs = 10
	return c
}

// Only the first start founds the cluster. A node that is emptied later must wait until the leader adds it.
func isFirstStart() bool {
	_, err := os.Stat(*marker)
	return errors.Is(err, os.ErrNotExist)
}

func parseServers(list string) []raft.Server {
	var servers []raft.Server
	for _, entry := range strings.Split(list, ",") {
		name, address, _ := strings.Cut(entry, "=")
		servers = append(servers, raft.Server{ID: raft.ServerID(name), Address: raft.ServerAddress(address)})
	}
	return servers
}
