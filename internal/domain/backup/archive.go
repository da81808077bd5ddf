package backup

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"time"

	"filippo.io/age"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/domain/records"
	"github.com/smeshery/smeshery/pkg/signing"
)

// Version is the format of archives and indexes.
const Version = 1

// ErrInvalid is returned for a backup that cannot be restored.
var ErrInvalid = errors.New("invalid backup")

// Archive is the content of a backup.
type Archive struct {
	Version    int        `json:"version"`
	Created    time.Time  `json:"created"`
	Identities []Identity `json:"identities"`
	// Coinbase is nil unless the coinbase of the node was ever set through the API.
	Coinbase *Coinbase `json:"coinbase,omitempty"`
}

// Coinbase is the last change of the node's coinbase.
type Coinbase struct {
	// Address is empty if the configuration has replaced it since.
	Address string `json:"address,omitempty"`
	// Configured is the coinbase that the node's configuration had. A start with another one replaces Address.
	Configured string `json:"configured,omitempty"`
	// Changed is in microseconds since 1970.
	Changed int64 `json:"changed"`
}

// Identity is a key file, with all that a node needs to continue with it.
type Identity struct {
	Name string `json:"name"`
	Key  *Key   `json:"key"`
	// Retired is set if the identity has left the node, and may sign elsewhere.
	Retired bool             `json:"retired,omitempty"`
	Options Options          `json:"options,omitzero"`
	Records records.Document `json:"records"`
}

// Options are the settings of one identity. Zero values stand for the settings of the node. A confirmation to delete
// labels is not among them, because the labels may have changed when it is restored.
type Options struct {
	Units     uint32 `json:"units,omitempty"`
	Coinbase  string `json:"coinbase,omitempty"`
	Placement string `json:"placement,omitempty"`
	Schedule  string `json:"schedule,omitempty"`
	// CoinbaseChanged is in microseconds since 1970; 0 if it is unknown.
	CoinbaseChanged int64 `json:"coinbase_changed,omitempty"`
}

// Key is encoded as the content of its key file.
type Key struct{ signing.Key }

// MarshalText implements encoding.TextMarshaler.
func (k Key) MarshalText() ([]byte, error) { return keyfile.Format(k.Key), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (k *Key) UnmarshalText(text []byte) (err error) {
	k.Key, err = keyfile.Parse(text)
	return err
}

func (r Recipients) encrypt(plain []byte) ([]byte, error) {
	parsed, err := r.parse()
	if err != nil {
		return nil, err
	}
	encrypted, err := age.EncryptReader(bytes.NewReader(plain), parsed...)
	if err != nil {
		return nil, err
	}
	return io.ReadAll(encrypted)
}

// encrypt refuses an archive that a restore would refuse.
func (a *Archive) encrypt(recipients Recipients) ([]byte, error) {
	plain, err := json.Marshal(a)
	if err != nil {
		return nil, err
	}
	if _, err := decode(bytes.NewReader(plain)); err != nil {
		return nil, err
	}
	return recipients.encrypt(plain)
}

func decrypt(encrypted []byte, keys []age.Identity) (*Archive, error) {
	reader, err := age.Decrypt(bytes.NewReader(encrypted), keys...)
	if err != nil {
		return nil, err
	}
	return decode(reader)
}
