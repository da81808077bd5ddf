package importer

import (
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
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

// Has reports whether the node had an identity's key before, or has chosen a name for it.
func (k *Keys) Has(id wire.NodeID) bool { return k.names[id] != "" }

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
	if errors.Is(err, fs.ErrExist) {
		return nil // NameFor makes sure that it is the same key
	}
	return err
}
