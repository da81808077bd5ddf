package postdata

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/hostos"
)

// lock locks the directory until unlock is called. The kernel releases the lock when
// the process ends. The lock is for changes, so it fails with ErrForeign for data of another user.
func (f *folder) lock() (unlock func(), err error) {
	if err := f.checkChangeable(); err != nil {
		return nil, err
	}
	return f.lockWith(hostos.Lock)
}

// lockShared takes the lock that proofs, and runs on a part of the files, can hold at the same time.
func (f *folder) lockShared() (unlock func(), err error) { return f.lockWith(hostos.LockShared) }

func (f *folder) lockWith(lock func(*os.File) error) (unlock func(), err error) {
	defer f.watchCall()()
	dir, err := hostos.OpenLock(f.root)
	if err != nil {
		return nil, fmt.Errorf("lock: %w", err)
	}
	if err := lock(dir); err != nil {
		_ = dir.Close()
		return nil, lockError(f.path, err)
	}
	return func() { _ = hostos.Release(dir) }, nil
}

func lockError(path string, err error) error {
	if errors.Is(err, hostos.ErrLocked) {
		return fmt.Errorf("%w: %s; wait for it to finish, or stop it", ErrLocked, path)
	}
	return fmt.Errorf("lock %s: %w", path, err)
}

const (
	// metadataLock exists while one of the runs that share a directory updates the metadata.
	metadataLock = "postdata_metadata.lock"
	// metadataWait is how long a run waits for the others' updates.
	metadataWait = time.Minute
)

// lockMetadata waits until no other run updates the metadata.
func (f *folder) lockMetadata() (unlock func(), err error) {
	ctx, cancel := context.WithTimeout(context.Background(), metadataWait)
	defer cancel()
	for {
		unlock, err := f.tryLockMetadata()
		if err == nil {
			return unlock, nil
		}
		busy := errors.Is(err, hostos.ErrLocked) || errors.Is(err, errReplaced) || errors.Is(err, fs.ErrNotExist)
		if !busy || actor.Sleep(ctx, 5*time.Millisecond) != nil {
			return nil, lockError(metadataLock, diskError(err))
		}
	}
}

// tryLockMetadata locks a file that exists only for the time of the lock. It does not wait for another holder.
func (f *folder) tryLockMetadata() (unlock func(), err error) {
	defer f.watchCall()()
	file, err := f.openLabels(metadataLock)
	if err != nil {
		return nil, err
	}
	if err = hostos.Lock(file); err == nil {
		// The last holder may have removed this file before it was locked here.
		locked, lockedErr := file.Stat()
		named, namedErr := f.root.Lstat(metadataLock)
		replaced := lockedErr != nil || namedErr != nil || !os.SameFile(locked, named)
		if replaced {
			err = errReplaced
		}
	}
	if err != nil {
		_ = file.Close()
		return nil, err
	}
	return func() {
		_ = f.root.Remove(metadataLock) // one that stays is used again
		_ = hostos.Release(file)
	}, nil
}
