package postworker

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/internal/post/postdata"
)

// secretFile has the secret that identifies the disk to the queue. Workers that share a directory share it.
const secretFile = postdata.SecretFile

// The length of a disk's secret. Another worker could guess a short one.
const minSecret, maxSecret = 16, 64

var (
	// errDiskChanged: the disk was unmounted or replaced since a task was accepted, or a scan began.
	errDiskChanged = errors.New("the disk was unmounted or replaced")
	// errReadOnly: the disk has no secret of its own, so nothing is written to it.
	errReadOnly = errors.New("the disk is read-only or full, or has another user's PoST data")
)

// readSecret returns the secret in a directory; empty if it has none.
func readSecret(dir string) (string, error) {
	raw, err := postdata.ReadFile(postdata.At(dir), secretFile)
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	secret := strings.TrimSpace(string(raw))
	validLength := minSecret <= len(secret) && len(secret) <= maxSecret
	if len(raw) > 0 && !validLength {
		return "", fmt.Errorf("%s has %d characters, expected %d to %d random ones",
			filepath.Join(dir, secretFile), len(secret), minSecret, maxSecret)
	}
	return secret, err
}

// createSecret creates a directory and its secret. If two workers do that, the first secret is used.
func createSecret(dir string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("create directory: %w", err)
	}
	path := filepath.Join(dir, secretFile)
	createErr := atomicfile.Create(path, []byte(rand.Text()+"\n"), 0o600)
	if createErr != nil && !errors.Is(createErr, fs.ErrExist) {
		return fmt.Errorf("create secret: %w", createErr)
	}
	info, err := os.Lstat(path)
	if err != nil {
		return err
	}
	if info.Size() == 0 {
		return fmt.Errorf("%s is empty; delete it", path)
	}
	// If new files belong to another user, the worker could not change the data that it begins there.
	inode, hasOwner := hostos.InodeOf(info)
	ownedByOtherUser := hasOwner && int(inode.UID) != os.Geteuid()
	if createErr == nil && ownedByOtherUser {
		return errors.Join(fmt.Errorf("the filesystem assigns new files to user %d; mount it with uid=%d",
			inode.UID, os.Geteuid()), os.Remove(path))
	}
	return nil
}

// ownSecret reads the secret on the disk. A directory without one is new or read-only, or its disk is not mounted.
func (d *disk) ownSecret(ctx context.Context) (string, error) {
	return diskwatch.Run(ctx, d.Path, d.timeout, func(context.Context) (string, error) { return readSecret(d.Path) })
}

// checkWritable returns an error unless the disk for which a task was accepted is still mounted, with its own secret.
func (s *Service) checkWritable(ctx context.Context, j *job) error {
	d := j.disk
	readOnly := j.secret == d.at.Surrogate()
	if readOnly {
		return fmt.Errorf("%s: %w; to allow changes, write a random UUID to the file %q there",
			d.Path, errReadOnly, secretFile)
	}
	return s.checkMounted(ctx, j)
}

// checkMounted returns a retryError if the disk for which a task was accepted is no longer mounted. Other errors of
// that task then say nothing about its data.
func (s *Service) checkMounted(ctx context.Context, j *job) error {
	d := j.disk
	if j.secret == d.at.Surrogate() { // nothing on such a disk identifies it
		return nil
	}
	if now, err := d.ownSecret(ctx); err != nil || now != j.secret {
		err = flawAt(d.Path, cmp.Or(err, errDiskChanged))
		return &retryError{error: err, after: min(s.cfg.Retry, 5*time.Second)}
	}
	return nil
}
