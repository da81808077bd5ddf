package backup

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/smeshery/smeshery/internal/platform/textfile"
	"github.com/smeshery/smeshery/pkg/wire"
)

// maxIndexValues is more than the keys that fit into maxIndexBytes need.
const maxIndexValues = 1_500_000

// Index says which keys an archive has. It is not encrypted.
type Index struct {
	Version    int        `json:"version"`
	Recipients Recipients `json:"recipients"`
	// Keys are by the names of their files.
	Keys map[string]IndexEntry `json:"keys"`
}

// IndexEntry is the public part of an Identity.
type IndexEntry struct {
	ID      wire.NodeID `json:"id"`
	Retired bool        `json:"retired,omitempty"`
}

func indexOf(archive *Archive, recipients Recipients) *Index {
	index := &Index{Version: Version, Recipients: recipients.keys(), Keys: make(map[string]IndexEntry)}
	for i := range archive.Identities {
		identity := &archive.Identities[i]
		index.Keys[identity.Name] = IndexEntry{ID: identity.Key.NodeID(), Retired: identity.Retired}
	}
	return index
}

func decodeIndex(content []byte) (*Index, error) {
	if err := textfile.CheckValues(content, maxIndexValues); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	index := new(Index)
	if err := json.Unmarshal(content, index); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	if index.Version != Version {
		return nil, fmt.Errorf("%w: version %d, expected %d", ErrInvalid, index.Version, Version)
	}
	return index, nil
}

// supersedes reports whether each recipient of an older backup finds each of its keys in this one.
func (i *Index) supersedes(older *Index) bool {
	for _, recipient := range older.Recipients.keys() {
		if !slices.Contains(i.Recipients, recipient) {
			return false
		}
	}
	for name, entry := range older.Keys {
		if i.Keys[name].ID != entry.ID {
			return false
		}
	}
	return true
}
