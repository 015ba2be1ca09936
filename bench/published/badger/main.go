// This program serves the keys and values of one Badger database over HTTP.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"io"
	"log"
	"net/http"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"github.com/dgraph-io/badger/v4"
)

const (
	// Applications collect garbage every few minutes, which is longer than a whole test.
	gcInterval = time.Second
	// The documentation of RunValueLogGC recommends this ratio.
	gcDiscardRatio = 0.5
)

var errMismatch = errors.New("the key does not hold the expected value")

// options syncs every write, and lowers the size limits so that a short test flushes, rotates and compacts.
func options(dir string) badger.Options {
	return badger.DefaultOptions(dir).
		WithSyncWrites(true).
		WithMemTableSize(64 << 10).
		WithBaseTableSize(32 << 10).
		WithBaseLevelSize(128 << 10).
		WithNumLevelZeroTables(1).
		WithValueThreshold(1 << 10).
		WithValueLogFileSize(1 << 20)
}

type store struct {
	db *badger.DB
	// Flatten stops and restarts the compactors, so only one call may run at a time. Reads and writes take no lock.
	flattening sync.Mutex
}

func get(txn *badger.Txn, key []byte) ([]byte, error) {
	item, err := txn.Get(key)
	if err != nil {
		return nil, err
	}
	return item.ValueCopy(nil)
}

func (s *store) read(key, _ []byte) (value []byte, err error) {
	err = s.db.View(func(txn *badger.Txn) error {
		value, err = get(txn, key)
		return err
	})
	return value, err
}

func (s *store) write(key, value []byte) ([]byte, error) {
	return nil, s.db.Update(func(txn *badger.Txn) error {
		return txn.Set(key, value)
	})
}

func (s *store) delete(key, _ []byte) ([]byte, error) {
	return nil, s.db.Update(func(txn *badger.Txn) error {
		return txn.Delete(key)
	})
}

func (s *store) compareAndSet(key, body []byte) ([]byte, error) {
	var change struct{ From, To string }
	if err := json.Unmarshal(body, &change); err != nil {
		return nil, err
	}
	return nil, s.db.Update(func(txn *badger.Txn) error {
		current, err := get(txn, key)
		if err != nil {
			return err
		}
		if !bytes.Equal(current, []byte(change.From)) {
			return errMismatch
		}
		return txn.Set(key, []byte(change.To))
	})
}

// scan returns the pairs from From to before To. A reversed iterator starts at To itself, if that key exists.
func (s *store) scan(_, body []byte) ([]byte, error) {
	var query struct {
		From, To string
		Limit    int
		Backward bool
	}
	if err := json.Unmarshal(body, &query); err != nil {
		return nil, err
	}
	txn := s.db.NewTransaction(false)
	defer txn.Discard()
	iterator := txn.NewIterator(badger.IteratorOptions{Reverse: query.Backward})
	defer iterator.Close()

	start := query.From
	if query.Backward {
		start = query.To
	}
	pairs := [][2]string{}
	for iterator.Seek([]byte(start)); iterator.Valid() && len(pairs) < query.Limit; iterator.Next() {
		key := string(iterator.Item().Key())
		if key < query.From || key > query.To {
			break
		}
		if key == query.To {
			continue
		}
		value, err := iterator.Item().ValueCopy(nil)
		if err != nil {
			return nil, err
		}
		pairs = append(pairs, [2]string{key, string(value)})
	}
	return json.Marshal(pairs)
}

// batch applies steps such as ["write", key, value] and ["deleteKey", key] in one transaction.
func (s *store) batch(_, body []byte) ([]byte, error) {
	var steps [][3]string
	if err := json.Unmarshal(body, &steps); err != nil {
		return nil, err
	}
	return nil, s.db.Update(func(txn *badger.Txn) (err error) {
		for _, step := range steps {
			if step[0] == "write" {
				err = txn.Set([]byte(step[1]), []byte(step[2]))
			} else {
				err = txn.Delete([]byte(step[1]))
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
}

func (s *store) compact(_, _ []byte) ([]byte, error) {
	s.flattening.Lock()
	defer s.flattening.Unlock()
	return nil, s.db.Flatten(1)
}

// collectGarbage rewrites value log files at every tick, until no more of them are worth it.
func (s *store) collectGarbage(ctx context.Context) {
	ticker := time.NewTicker(gcInterval)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		var err error
		for err == nil && ctx.Err() == nil {
			err = s.db.RunValueLogGC(gcDiscardRatio)
		}
		if err != nil && !errors.Is(err, badger.ErrNoRewrite) {
			log.Printf("garbage collection failed: %v", err)
		}
	}
}

func statusOf(err error) int {
	switch {
	case errors.Is(err, badger.ErrKeyNotFound):
		return http.StatusNotFound
	case errors.Is(err, badger.ErrConflict):
		return http.StatusConflict
	case errors.Is(err, errMismatch):
		return http.StatusPreconditionFailed
	case errors.Is(err, badger.ErrTxnTooBig):
		return http.StatusRequestEntityTooLarge
	default:
		return http.StatusInternalServerError
	}
}

// handle answers a request with the result or the error of an operation, once that has returned.
func handle(operation func(key, body []byte) ([]byte, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		result, err := operation([]byte(r.PathValue("key")), body)
		if err != nil {
			http.Error(w, err.Error(), statusOf(err))
			return
		}
		if _, err := w.Write(result); err != nil {
			log.Printf("the answer was not sent: %v", err)
		}
	}
}

func (s *store) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /kv/{key}", handle(s.read))
	mux.Handle("PUT /kv/{key}", handle(s.write))
	mux.Handle("DELETE /kv/{key}", handle(s.delete))
	mux.Handle("POST /kv/{key}", handle(s.compareAndSet))
	mux.Handle("POST /scan", handle(s.scan))
	mux.Handle("POST /batch", handle(s.batch))
	mux.Handle("POST /compact", handle(s.compact))
	return mux
}

func main() {
	dir := flag.String("data", "data", "the folder of the database")
	address := flag.String("listen", "127.0.0.1:8080", "the address to listen at")
	flag.Parse()

	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()

	db, err := badger.Open(options(*dir))
	if err != nil {
		log.Fatalf("the database did not open: %v", err)
	}
	s := &store{db: db}

	server := &http.Server{Addr: *address, Handler: s.routes()}
	go func() {
		if err := server.ListenAndServe(); !errors.Is(err, http.ErrServerClosed) {
			log.Fatalf("the server failed: %v", err)
		}
	}()

	// The collector returns after a signal, and Shutdown waits for all requests, so nothing overlaps with Close.
	s.collectGarbage(ctx)
	if err := server.Shutdown(context.Background()); err != nil {
		log.Printf("the server did not stop cleanly: %v", err)
	}
	if err := db.Close(); err != nil {
		log.Fatalf("the database did not close: %v", err)
	}
}
