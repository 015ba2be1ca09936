// This program shows, without faultline, that one kill at the wrong moment makes Badger's next Open fail.
// It runs itself under strace, which sends SIGKILL right before a chosen system call on a chosen file.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/dgraph-io/badger/v4"
)

const keyCount = 100

// A kill hits the child right before its first call of that name on that file.
type kill struct{ title, call, file string }

var kills = []kill{
	{"kill in Close, before the removal of a memtable file", "unlinkat", "00001.mem"},
	{"kill in Open, before the extension of a new value log", "ftruncate", "000002.vlog"},
	{"control: kill in Close, before the removal of the lock file", "unlinkat", "LOCK"},
}

func options(dir string) badger.Options {
	return badger.DefaultOptions(dir).WithSyncWrites(true).WithLogger(nil)
}

func key(i int) []byte {
	return fmt.Appendf(nil, "key %d", i)
}

// child writes the keys, closes the database, and opens it again.
func child(dir string) error {
	db, err := badger.Open(options(dir))
	if err != nil {
		return err
	}
	for i := range keyCount {
		if err := db.Update(func(txn *badger.Txn) error { return txn.Set(key(i), key(i)) }); err != nil {
			return err
		}
	}
	if err := db.Close(); err != nil {
		return err
	}
	if db, err = badger.Open(options(dir)); err != nil {
		return err
	}
	return db.Close()
}

func runAndKill(dir string, k kill) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), 15*time.Second)
	defer cancel()
	command := exec.CommandContext(ctx, "strace", "-f", "-o", os.DevNull, "-P", filepath.Join(dir, k.file),
		"-e", "inject="+k.call+":signal=KILL", self, dir)
	command.Stderr = os.Stderr
	err = command.Run()
	var exit *exec.ExitError
	if ctx.Err() == nil && errors.As(err, &exit) && exit.Sys().(syscall.WaitStatus).Signal() == syscall.SIGKILL {
		return nil
	}
	return fmt.Errorf("the child was not killed at %s of %s: %v", k.call, k.file, err)
}

// openAndCount opens the database, and says how many keys have their values.
func openAndCount(opts badger.Options) (string, error) {
	db, err := badger.Open(opts)
	if err != nil {
		return "", err
	}
	count := 0
	err = db.View(func(txn *badger.Txn) error {
		for i := range keyCount {
			item, err := txn.Get(key(i))
			if err != nil {
				return err
			}
			value, err := item.ValueCopy(nil)
			if err != nil {
				return err
			}
			if string(value) == string(key(i)) {
				count++
			}
		}
		return nil
	})
	return fmt.Sprintf("ok, %d of %d values can be read", count, keyCount), errors.Join(err, db.Close())
}

func show(k kill) error {
	dir, err := os.MkdirTemp("", "badger-empty-file-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	if err := runAndKill(dir, k); err != nil {
		return err
	}
	file, err := os.Stat(filepath.Join(dir, k.file))
	if err != nil {
		return err
	}
	fmt.Printf("%s\n  %s has %d bytes\n", k.title, k.file, file.Size())
	for _, attempt := range []string{"first", "second"} {
		result, err := openAndCount(options(dir))
		if err != nil {
			result = strings.ReplaceAll(err.Error(), dir+"/", "")
		}
		fmt.Printf("  %s Open: %s\n", attempt, result)
	}
	return nil
}

func main() {
	if len(os.Args) > 1 {
		if err := child(os.Args[1]); err != nil {
			log.Fatal(err)
		}
		return
	}
	for _, k := range kills {
		if err := show(k); err != nil {
			log.Fatal(err)
		}
	}
}
