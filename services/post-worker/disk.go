package postworker

import (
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

// nameFile has the disk's name in the queue. Workers that share a directory share it.
const nameFile = "disk"

// ErrOtherIdentity is returned for a directory with data of another identity.
var ErrOtherIdentity = errors.New("the data belongs to another identity")

// errDiskChanged: the disk was unmounted or replaced since the task was accepted.
var errDiskChanged = errors.New("the disk was unmounted or replaced")

// disk is the worker's data directory. Its mount may change at any time, so its name is checked
// before each write.
type disk struct {
	dir string
	// roots are the directories where data is allowed, including dir.
	roots postdata.Roots

	mu      sync.Mutex
	name    string            // as read last; empty while no named disk is mounted
	checked map[string]string // metadata that matches the labels, by directory
}

func newDisk(dir string, more []string) *disk {
	return &disk{dir: dir, roots: append(postdata.Roots{dir}, more...), checked: make(map[string]string)}
}

// lastName returns the name that the disk had when it was last read.
func (d *disk) lastName() string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.name
}

// readName reads the disk's name. A directory without one is new, or its disk is not mounted.
func (d *disk) readName() (string, error) {
	path := filepath.Join(d.dir, nameFile)
	raw, err := postdata.ReadFile(postdata.At(d.dir), nameFile)
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	name := strings.TrimSpace(string(raw))
	if err == nil && len(raw) > 0 && (name == "" || len(name) > 64) {
		err = fmt.Errorf("name of data directory: %s is empty or too long", path)
	}
	if err != nil {
		name = ""
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.name = name
	return name, err
}

// checkMounted returns an error if the disk is not the one that a task was accepted for.
func (d *disk) checkMounted(name string) error {
	if now, err := d.readName(); err != nil || now != name || now == "" {
		return errors.Join(fmt.Errorf("%w: %s", errDiskChanged, d.dir), err)
	}
	return nil
}

// create creates the directory and names it.
func (d *disk) create() error {
	if err := os.MkdirAll(d.dir, 0o700); err != nil {
		return fmt.Errorf("data directory: %w", err)
	}
	// If two workers create it, the first name is used.
	err := atomicfile.Create(filepath.Join(d.dir, nameFile), []byte(suffix()+suffix()+"\n"), 0o600)
	if err != nil && !errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("name data directory: %w", err)
	}
	_, err = d.readName()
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
