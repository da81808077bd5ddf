package importer

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/pkg/wire"
)

// movedSuffix is appended to the names of keys in the old directory, so that go-spacemesh
// does not load them.
const movedSuffix = ".moved"

// keys reads the keys of the old directory, with the names that they had there.
func (o *Options) keys() (keys []keyfile.Identity, notes []string, _ error) {
	dir := filepath.Join(o.Dir, keyfile.Dir)
	keys, noKeys := keyfile.Load(dir)
	if noKeys != nil && !errors.Is(noKeys, keyfile.ErrNoKeys) {
		return nil, nil, noKeys
	}
	renamed, err := renamedKeys(dir)
	if err != nil {
		return nil, nil, err
	}
	if noKeys != nil && len(renamed) > 0 {
		noKeys = fmt.Errorf("%w: they were already imported and renamed to *.key%s", noKeys, movedSuffix)
	}
	renamed = slices.DeleteFunc(renamed, func(k keyfile.Identity) bool {
		return o.Renamed == nil || !o.Renamed(k.Key.NodeID())
	})
	if len(renamed) == 0 {
		return keys, nil, noKeys
	}
	notes = []string{fmt.Sprintf("%s renamed earlier. If another node has signed with them since, "+
		"these records are outdated: export the identities from that node",
		english.Plural(len(renamed), "key was", "keys were"))}
	byName := make(map[string]keyfile.Identity, len(keys))
	for _, k := range slices.Concat(keys, renamed) {
		// A node that finds no key generates one.
		if other, found := byName[k.Name]; found && other.Key.NodeID() != k.Key.NodeID() {
			notes = append(notes, fmt.Sprintf("%s is skipped: it is a new key next to %[1]s%s", k.Name, movedSuffix))
		}
		byName[k.Name] = k
	}
	return slices.SortedFunc(maps.Values(byName), func(a, b keyfile.Identity) int {
		return strings.Compare(a.Name, b.Name)
	}), notes, nil
}

func renamedKeys(dir string) (keys []keyfile.Identity, _ error) {
	entries, _ := os.ReadDir(dir) // keyfile.Load has the same error
	for _, e := range entries {
		if strings.HasSuffix(e.Name(), ".key"+movedSuffix) {
			k, err := keyfile.Read(dir, e.Name())
			if err != nil {
				return nil, err
			}
			k.Name = keyfile.NameOf(strings.TrimSuffix(k.Name, movedSuffix))
			keys = append(keys, k)
		}
	}
	return keys, nil
}

// CheckWritable returns why the keys of the old directory cannot be renamed. It changes nothing.
func (p *Plan) CheckWritable() error { return hostos.Writable(filepath.Join(p.Dir, keyfile.Dir)) }

// RenameKey renames the key in the old directories, except in some, so that no old node can use it by
// mistake. A repeat changes nothing.
func (i *Identity) RenameKey(except ...string) error {
	for _, inOldDir := range append([]*Identity{i}, i.Copies...) {
		if slices.Contains(except, inOldDir.Dir) {
			continue
		}
		if err := renameKey(filepath.Join(inOldDir.Dir, keyfile.Dir), inOldDir.Name, i.Key.NodeID()); err != nil {
			return err
		}
	}
	return nil
}

// renameKey renames the key file of an identity. It never replaces a file with the key of another identity.
func renameKey(dir, name string, id wire.NodeID) error {
	hasKey := func(file string) (bool, error) {
		found, err := keyfile.Read(dir, file)
		return err == nil && found.Key.NodeID() == id, err
	}
	movedName := name + movedSuffix
	wasMoved, err := hasKey(movedName)
	if !wasMoved && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s exists; rename %s manually", filepath.Join(dir, movedName), name)
	}
	if wasMoved {
		isBack, err := hasKey(name)
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if !isBack {
			return err // the file may have another key, which must not replace the renamed one
		}
	}
	if err := os.Rename(filepath.Join(dir, keyfile.FileOf(dir, name)), filepath.Join(dir, movedName)); err != nil {
		return err
	}
	return syncDir(dir)
}

// syncDir keeps a power failure from undoing a rename.
func syncDir(dir string) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	return errors.Join(hostos.SyncDir(root), root.Close())
}

// CheckStopped fails if a node has begun to use the directory since it was read.
func (p *Plan) CheckStopped() error {
	running, err := findRunning(p.Dir)
	if err == nil && len(running) > 0 {
		err = fmt.Errorf("%s: the old node may have been started again: %s", p.Dir, running[0])
	}
	return err
}
