package importer

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Keys is this node's directory of key files.
type Keys struct {
	dir   string
	names map[wire.NodeID]string
	used  map[string]bool
}

// OpenKeys reads the existing keys of a directory.
func OpenKeys(dir string) (*Keys, error) {
	existing, err := keyfile.Load(dir)
	if err != nil && !errors.Is(err, keyfile.ErrNoKeys) {
		return nil, err
	}
	k := &Keys{dir: dir, names: make(map[wire.NodeID]string), used: make(map[string]bool)}
	for i := range existing {
		k.names[existing[i].Key.NodeID()] = existing[i].Name
		k.used[existing[i].Name] = true
	}
	return k, nil
}

// Has reports whether the node had an identity's key before, has chosen a name for it, or was interrupted after Expect.
func (k *Keys) Has(id wire.NodeID) bool {
	if k.names[id] != "" {
		return true
	}
	_, err := os.Stat(k.marker(id))
	return err == nil
}

// Expect leaves an empty file until Place has stored the identity's key. Call it before the old key is renamed: the
// file shows that the key was renamed for this node, and not for another one.
func (k *Keys) Expect(i *Identity) error {
	if err := os.MkdirAll(k.dir, 0o700); err != nil {
		return err
	}
	return atomicfile.Replace(k.marker(i.Key.NodeID()), nil, 0o600)
}

func (k *Keys) marker(id wire.NodeID) string { return filepath.Join(k.dir, id.String()+".importing") }

// NameFor returns the name of the identity's key file on this node: the name of an existing
// file, or else the name on the old node, with a number if it is used.
func (k *Keys) NameFor(i *Identity) string {
	id := i.Key.NodeID()
	if k.names[id] == "" {
		name := i.Name
		for n := 2; k.used[name]; n++ {
			name = fmt.Sprintf("%s-%d.key", strings.TrimSuffix(i.Name, ".key"), n)
		}
		k.names[id] = name
		k.used[name] = true
	}
	return k.names[id]
}

// Place stores the identity's key. An existing file is not changed.
func (k *Keys) Place(i *Identity) error {
	err := keyfile.Store(k.dir, keyfile.Identity{Name: k.NameFor(i), Key: i.Key})
	if err != nil && !errors.Is(err, fs.ErrExist) { // NameFor makes sure that it is the same key
		return err
	}
	return os.RemoveAll(k.marker(i.Key.NodeID()))
}
