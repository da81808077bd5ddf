package journal

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"iter"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Dir is the directory of the journal inside a directory of keys, and File its name there.
const (
	Dir  = "signing"
	File = "records"
)

// Journal is one process's access to the file. It is safe for concurrent use.
type Journal struct {
	dir string
	// processLock is held together with the lock on the directory.
	processLock chan struct{}
	// began is when processLock was taken; nil while it is free.
	began atomic.Pointer[time.Time]

	known   records
	header  header
	inPlace bool
	// read is how far the file has been read. It is zero if the file must be replaced before anything is appended.
	read position
	// revision grows whenever known may have changed.
	revision uint64
}

// New returns the journal of a directory of keys; it does no I/O.
func New(keys string) *Journal {
	return &Journal{dir: filepath.Join(keys, Dir), processLock: make(chan struct{}, 1), known: records{}}
}

// Tx is the journal while it is locked.
type Tx struct {
	j       *Journal
	changed records
	// mustSync is set after Put, and adopted after Adopt.
	mustSync, adopted bool
	// servers are for the header of an adopted file.
	servers Servers
}

// Update locks the journal, reads what has been added, and calls f. Unless f fails, it then stores what f has put.
func (j *Journal) Update(ctx context.Context, f func(*Tx) error) error {
	unlock, err := j.lock(ctx)
	if err != nil {
		return j.failed(err)
	}
	defer unlock()
	if err := j.catchUp(); err != nil {
		return j.failed(err)
	}
	tx := &Tx{j: j, changed: records{}, servers: j.header.Servers}
	if err := f(tx); err != nil {
		return err
	}
	if err := tx.commit(); err != nil {
		j.read = position{} // after a failed sync, the file's cached pages may differ from the disk
		return j.failed(err)
	}
	return nil
}

// Busy returns for how long the present Update has been using the disk; 0 if there is none.
func (j *Journal) Busy() time.Duration {
	if began := j.began.Load(); began != nil {
		return time.Since(*began)
	}
	return 0
}

func (j *Journal) failed(err error) error {
	return fmt.Errorf("signing records in %s, which must be writable: %w", j.dir, err)
}

// lock excludes the other goroutines of this process, and then the other processes.
func (j *Journal) lock(ctx context.Context) (unlock func(), err error) {
	select {
	case j.processLock <- struct{}{}:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	j.began.Store(new(time.Now()))
	unlockProcess := func() {
		j.began.Store(nil)
		<-j.processLock
	}
	lockFile, err := j.lockDirectory(ctx)
	if err != nil {
		unlockProcess()
		return nil, err
	}
	return func() {
		_ = lockFile.Close()
		unlockProcess()
	}, nil
}

// lockDirectory waits for the lock of the directory, which lasts until the returned file is closed. It opens that file
// each time, because the directory may have been replaced.
func (j *Journal) lockDirectory(ctx context.Context) (*os.File, error) {
	if err := os.MkdirAll(j.dir, 0o700); err != nil {
		return nil, err
	}
	f, err := os.OpenFile(filepath.Join(j.dir, "lock"), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	for {
		err := hostos.Lock(f)
		if err == nil {
			return f, nil
		}
		if errors.Is(err, hostos.ErrLocked) {
			err = actor.Sleep(ctx, time.Millisecond)
		}
		if err != nil {
			_ = f.Close()
			return nil, err
		}
	}
}

// InPlace reports whether the file is the one that was written here, and has lost nothing that this process has read.
func (tx *Tx) InPlace() bool { return tx.j.inPlace }

// OnThisMachine reports whether the file was written here. A clone of a virtual machine has the same inodes.
func (tx *Tx) OnThisMachine() bool { return tx.j.header.Machine == Machine() }

// Stamp returns a text that no copy of the file has after it was adopted.
func (tx *Tx) Stamp() string { return tx.j.header.Stamp }

// Servers returns the servers to which the file belongs.
func (tx *Tx) Servers() Servers { return tx.j.header.Servers }

// AdoptFor is Adopt, after which the file belongs to some servers.
func (tx *Tx) AdoptFor(servers Servers) {
	tx.servers = servers
	tx.Adopt()
}

// Get returns an identity's record; the zero Record if there is none.
func (tx *Tx) Get(id wire.NodeID) signing.Record {
	if r := tx.j.known[id]; r != nil {
		return *r
	}
	return signing.Record{}
}

// Revision returns a number that stays the same only while the records do.
func (tx *Tx) Revision() uint64 { return tx.j.revision }

// Identities returns the identities that have a record.
func (tx *Tx) Identities() iter.Seq[wire.NodeID] { return maps.Keys(tx.j.known) }

// Put merges a record into the journal. Also if that changes nothing, the record is on disk afterwards: a process
// that was killed may have written it without a sync.
func (tx *Tx) Put(id wire.NodeID, r *signing.Record) {
	tx.mustSync = true
	if tx.Get(id) != *r {
		tx.changed[id] = r
	}
}

// Adopt replaces the file by one that is in place. A backup that is later copied over it then names another inode.
func (tx *Tx) Adopt() { tx.adopted = true }

// commit stores the changed records, in a further frame or in a new file.
func (tx *Tx) commit() error {
	j := tx.j
	for id, r := range tx.changed {
		j.known.merge(id, r)
		j.revision++
	}
	const markInPlace = true
	// A file that is not in place may be a link to the file of another node.
	mayAppend := j.inPlace && !j.read.needsNewFile(len(j.known))
	switch {
	case tx.adopted && !j.inPlace:
		return j.replace(header{Stamp: rand.Text(), Machine: Machine(), Servers: tx.servers}, markInPlace)
	case tx.adopted:
		return j.replace(header{Stamp: j.header.Stamp, Machine: Machine(), Servers: tx.servers}, markInPlace)
	case tx.mustSync && !mayAppend:
		return j.replace(j.header, j.inPlace)
	case tx.mustSync:
		return j.append(tx.changed)
	}
	return nil
}

// Generated records that keys have just been generated, so that they sign without listening. Call it before their
// files are written.
func (j *Journal) Generated(ctx context.Context, ids ...wire.NodeID) error {
	return j.Update(ctx, func(tx *Tx) error {
		if len(j.known) == 0 {
			tx.Adopt() // no record becomes more trusted by that
		}
		for _, id := range ids {
			tx.Put(id, new(signing.Generated()))
		}
		return nil
	})
}

// Machine returns the id of this machine; it is empty in most containers.
func Machine() string {
	id, _ := os.ReadFile("/etc/machine-id")
	return strings.TrimSpace(string(id))
}

// Place returns what a copy of a directory does not have in common with it.
func Place(dir string) (string, error) {
	f, err := os.Open(dir)
	if err != nil {
		return "", err
	}
	defer f.Close()
	return placeOf(f)
}
