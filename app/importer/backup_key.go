package importer

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/smeshery/smeshery/internal/domain/backup"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
)

var errNotInBackup = errors.New("the backup has no Identity resource with that name")

// EncodeKeySecret returns only the Secret with the key of one Identity resource. Unlike records and resources, a key
// is never outdated.
func (m *Manifest) EncodeKeySecret(archive *backup.Archive, name string) ([]byte, error) {
	file := name + keyfile.ResourceSuffix
	at := slices.IndexFunc(archive.Identities, func(i backup.Identity) bool { return i.Name == file })
	if at < 0 {
		return nil, fmt.Errorf("%q: %w", name, errNotInBackup)
	}
	key := m.secret(name, keySuffix, keyEntry, keyfile.Format(archive.Identities[at].Key.Key))
	key.Immutable = true
	raw, err := json.MarshalIndent(key, "", "  ")
	return append(raw, '\n'), err
}
