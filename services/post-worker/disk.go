package postworker

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/smeshery/smeshery/internal/engine/postdata"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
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

	mu      sync.Mutex
	secret  string            // as read last; empty while no disk is mounted
	checked map[string]string // metadata that matches the labels, by directory
}

func newDisk(dir string, more []string) *disk {
	return &disk{dir: dir, roots: append(postdata.Roots{dir}, more...), checked: make(map[string]string)}
}

// lastSecret returns the secret that the disk had when it was last read.
func (d *disk) lastSecret() string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.secret
}

// readSecret reads the disk's secret. A directory without one is new, or its disk is not mounted.
func (d *disk) readSecret() (string, error) {
	path := filepath.Join(d.dir, secretFile)
	raw, err := postdata.ReadFile(postdata.At(d.dir), secretFile)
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
func (d *disk) checkMounted(secret string) error {
	if now, err := d.readSecret(); err != nil || now != secret || now == "" {
		return errors.Join(fmt.Errorf("%w: %s", errDiskChanged, d.dir), err)
	}
	return nil
}

// create creates the directory and its secret.
func (d *disk) create() error {
	if err := os.MkdirAll(d.dir, 0o700); err != nil {
		return fmt.Errorf("data directory: %w", err)
	}
	// If two workers create it, the first secret is used.
	err := atomicfile.Create(filepath.Join(d.dir, secretFile), []byte(rand.Text()+"\n"), 0o600)
	if err != nil && !errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("secret of data directory: %w", err)
	}
	_, err = d.readSecret()
	return err
}

// of returns the directory of an identity. It fails if that is outside of the allowed directories.
func (d *disk) of(id wire.NodeID) (postdata.Dir, error) {
	if m, err := postdata.LoadMetadata(postdata.At(d.dir)); err == nil && m.NodeID == id {
		return d.whole(), nil
	}
	return d.roots.Find(d.dir, id)
}

// whole returns the data directory as that of one identity.
func (d *disk) whole() postdata.Dir {
	dir, _ := d.roots.Dir(d.dir) // never fails: it is a root
	return dir
}
