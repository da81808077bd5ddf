package postworker

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/engine/postdata"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/pkg/wire"
)

// secretFile has the secret that identifies the disk to the queue. Workers that share a directory share it.
const secretFile = "disk"

// The length of a disk's secret. Another worker could guess a short one.
const minSecret, maxSecret = 16, 64

// ErrOtherIdentity is returned for a directory with data of another identity.
var ErrOtherIdentity = errors.New("the data belongs to another identity")

// errDiskChanged: the disk was unmounted or replaced since the task was accepted.
var errDiskChanged = errors.New("the disk was unmounted or replaced")

// disk is the worker's data directory. Its mount may change at any time, so its secret is checked
// before each write.
type disk struct {
	dir string
	// roots are the directories where data is allowed, including dir.
	roots postdata.Roots
	// timeout is for each system call.
	timeout time.Duration

	mu      sync.Mutex
	secret  string            // as read last; empty while no disk is mounted
	checked map[string]string // metadata that matches the labels, by directory
	// located has the directories that were found last, for the time in which dir hangs.
	located map[wire.NodeID]postdata.Dir
	// inspections are those that are not announced yet; nil for an outdated one.
	inspections map[wire.NodeID]*inspection
}

func newDisk(cfg *Config) *disk {
	return &disk{
		dir: cfg.DataDir, roots: append(postdata.Roots{cfg.DataDir}, cfg.DataRoots...), timeout: cfg.DiskTimeout,
		checked: make(map[string]string), located: make(map[wire.NodeID]postdata.Dir),
		inspections: make(map[wire.NodeID]*inspection),
	}
}

// change runs a few system calls that change the data directory.
func (d *disk) change(ctx context.Context, calls func() error) error {
	_, err := diskwatch.Run(ctx, d.dir, d.timeout, func(context.Context) (contract.None, error) {
		defer diskwatch.Call(d.dir)()
		return contract.None{}, calls()
	})
	return err
}

// lastSecret returns the secret that the disk had when it was last read.
func (d *disk) lastSecret() string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.secret
}

// readSecret reads the disk's secret. A directory without one is new, or its disk is not mounted.
func (d *disk) readSecret(ctx context.Context) (string, error) {
	path := filepath.Join(d.dir, secretFile)
	raw, err := diskwatch.Run(ctx, d.dir, d.timeout, func(context.Context) ([]byte, error) {
		return postdata.ReadFile(postdata.At(d.dir), secretFile)
	})
	if errors.Is(err, diskwatch.ErrHung) {
		return "", err // it is still the same disk
	}
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	secret := strings.TrimSpace(string(raw))
	if err == nil && len(raw) > 0 && (len(secret) < minSecret || len(secret) > maxSecret) {
		err = fmt.Errorf("%s has %d characters, expected %d to %d random ones", path, len(secret), minSecret, maxSecret)
	}
	if err != nil {
		secret = ""
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.secret = secret
	return secret, err
}

// checkMounted returns an error if the disk is not the one that a task was accepted for.
func (d *disk) checkMounted(ctx context.Context, secret string) error {
	if now, err := d.readSecret(ctx); err != nil || now != secret || now == "" {
		return errors.Join(fmt.Errorf("%w: %s", errDiskChanged, d.dir), err)
	}
	return nil
}

// create creates the directory and its secret.
func (d *disk) create(ctx context.Context) error {
	err := d.change(ctx, func() error {
		if err := os.MkdirAll(d.dir, 0o700); err != nil {
			return fmt.Errorf("data directory: %w", err)
		}
		// If two workers create it, the first secret is used.
		err := atomicfile.Create(filepath.Join(d.dir, secretFile), []byte(rand.Text()+"\n"), 0o600)
		if err != nil && !errors.Is(err, fs.ErrExist) {
			return fmt.Errorf("secret of data directory: %w", err)
		}
		return nil
	})
	if err == nil {
		_, err = d.readSecret(ctx)
	}
	return err
}

// of returns the directory of an identity. It fails if that is outside of the allowed directories.
func (d *disk) of(ctx context.Context, id wire.NodeID) (postdata.Dir, error) {
	entry := filepath.Join(d.dir, id.String())
	dir, err := diskwatch.Run(ctx, entry, d.timeout, func(context.Context) (postdata.Dir, error) {
		if m, err := postdata.LoadMetadata(postdata.At(d.dir)); err == nil && m.NodeID == id {
			return d.whole(), nil
		}
		return d.roots.Find(d.dir, id)
	})
	d.mu.Lock()
	defer d.mu.Unlock()
	if last, ok := d.located[id]; ok && errors.Is(err, diskwatch.ErrHung) {
		return last, nil
	}
	if err == nil {
		d.located[id] = dir
	}
	return dir, err
}

// whole returns the data directory as that of one identity.
func (d *disk) whole() postdata.Dir {
	dir, _ := d.roots.Dir(d.dir) // never fails: it is a root
	return dir
}
