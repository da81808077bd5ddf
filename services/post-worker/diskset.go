package postworker

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
)

// changesFile, in the state directory, has the diskChanges.
const changesFile = "disks.json"

// diskSet has the disks that a worker uses now. The zero value is empty.
type diskSet struct {
	mu sync.Mutex
	// all is replaced, and never changed.
	all []*disk
}

func (s *diskSet) list() []*disk {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.all
}

// find returns the first disk that matches; nil if none does.
func (s *diskSet) find(matches func(*disk) bool) *disk {
	all := s.list()
	if i := slices.IndexFunc(all, matches); i >= 0 {
		return all[i]
	}
	return nil
}

func (s *diskSet) add(d *disk) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.all = append(slices.Clip(s.all), d)
}

func (s *diskSet) remove(d *disk) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.all = slices.DeleteFunc(slices.Clone(s.all), func(other *disk) bool { return other == d })
}

// startWatching runs the goroutines of a disk until ctx ends, or until d.watching is stopped. The work
// waits for them, and gets their panic.
func (s *Service) startWatching(ctx context.Context, work *actor.Group, d *disk, lanes []*lane) {
	d.watching, ctx = actor.NewGroup(ctx)
	d.watching.Spawn(func() { d.monitor(ctx, s.cfg.Scan) })
	d.watching.Spawn(func() { s.watch(ctx, d, lanes) })
	d.watching.Spawn(func() { s.watchHealth(ctx, d) })
	work.Spawn(d.watching.Join)
}

// diskChanges is how operators have changed the disks of the settings. It is on the worker's machine, so that it
// outlasts the node's database.
type diskChanges struct {
	Added []addedDisk `json:"added"`
	// Forgotten has the names of disks of the settings.
	Forgotten []string `json:"forgotten"`
}

type addedDisk struct {
	Name string `json:"name"`
	Path string `json:"path"`
}

func nameInPlace(d settings.Disk) string { return cmp.Or(d.Name, d.Path) }

// apply returns the disks that result from the settings. A disk of the settings goes before an added one.
func (c *diskChanges) apply(configured []settings.Disk) []settings.Disk {
	disks := slices.DeleteFunc(slices.Clone(configured), func(d settings.Disk) bool {
		return slices.Contains(c.Forgotten, nameInPlace(d))
	})
	for _, added := range c.Added {
		collides := func(d settings.Disk) bool { return nameInPlace(d) == added.Name || d.Path == added.Path }
		if !slices.ContainsFunc(disks, collides) {
			disks = append(disks, settings.Disk{Name: added.Name, Path: added.Path})
		}
	}
	return disks
}

func loadDiskChanges(stateDir string) (changes diskChanges, _ error) {
	if stateDir == "" {
		return changes, nil
	}
	path := filepath.Join(stateDir, changesFile)
	content, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return changes, nil
	}
	if err == nil {
		err = json.Unmarshal(content, &changes)
	}
	if err != nil {
		return changes, fmt.Errorf("added disks in %s: %w", path, err)
	}
	return changes, nil
}

var errNoStateDir = errors.New("the worker has no data directory in which it could store its disks")

// editDiskChanges changes the file. The caller runs one request at a time.
func editDiskChanges(stateDir string, edit func(*diskChanges)) error {
	if stateDir == "" {
		return errNoStateDir
	}
	changes, err := loadDiskChanges(stateDir)
	if err != nil {
		return err
	}
	edit(&changes)
	content, err := json.MarshalIndent(changes, "", "  ")
	if err != nil {
		return err
	}
	if err := os.MkdirAll(stateDir, 0o700); err != nil {
		return err
	}
	return atomicfile.Replace(filepath.Join(stateDir, changesFile), content, 0o600)
}
