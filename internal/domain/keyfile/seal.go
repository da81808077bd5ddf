package keyfile

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/textfile"
	"github.com/smeshery/smeshery/pkg/signing"
)

// minSecret is the least length of a TransferSecret, in bytes.
const minSecret = 32

// TransferSecret is the path of a file that only activation and the owner of the keys can read. A key that is sealed
// with it passes the API gateway and NATS, which can neither read the key nor change its statement
// (docs/design/kubernetes.md).
type TransferSecret string

// SecretIn returns the secret of a node that is configured with none. It is beside the keys, so a reader of it has
// them already. The file exists only after the first import into the running node.
func SecretIn(dir string) TransferSecret {
	return TransferSecret(filepath.Join(dir, "transfer.secret"))
}

// Create generates the secret, unless it exists.
func (t TransferSecret) Create() error {
	err := atomicfile.Create(string(t), []byte(rand.Text()+rand.Text()), fileMode)
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	return err
}

// Statement is what the owner of a key states with its transfer (docs/design/signing.md).
type Statement struct {
	// Ticket states that no other node signs with the key. It is empty if the node only lacks the key file.
	Ticket string
	// Records is the document of the identity's last export; optional.
	Records []byte
	// Generated states that the key has just been generated.
	Generated bool
}

func (s Statement) bytes() []byte {
	return fmt.Appendf(nil, "%q %x %t", s.Ticket, sha256.Sum256(s.Records), s.Generated)
}

// Seal encrypts a key, so that it opens only with the same statement.
func (t TransferSecret) Seal(key signing.Key, s Statement) ([]byte, error) {
	aead, err := t.cipher()
	if err != nil {
		return nil, err
	}
	return aead.Seal(nil, nil, Format(key), s.bytes()), nil
}

// Open returns the key of Seal.
func (t TransferSecret) Open(sealed []byte, s Statement) (signing.Key, error) {
	aead, err := t.cipher()
	if err != nil {
		return signing.Key{}, err
	}
	content, err := aead.Open(nil, nil, sealed, s.bytes())
	if err != nil {
		return signing.Key{}, fmt.Errorf("the key was sealed with a different secret, or for a different statement: %w",
			err)
	}
	return Parse(content)
}

// DeriveKey returns 32 bytes for a purpose. It reads the file each time, so that a new secret needs no restart.
func (t TransferSecret) DeriveKey(purpose string) ([]byte, error) {
	// The bytes are not decoded: they may be random, and the CA of enrolled workers is derived from them.
	secret, err := textfile.ReadRaw(string(t), textfile.Small)
	if err != nil {
		return nil, fmt.Errorf("key-transfer-secret-file: %w", err)
	}
	if secret = bytes.TrimSpace(secret); len(secret) < minSecret {
		return nil, fmt.Errorf("key-transfer-secret-file has %d bytes, expected at least %d", len(secret), minSecret)
	}
	return hkdf.Key(sha256.New, secret, nil, purpose, 32)
}

func (t TransferSecret) cipher() (cipher.AEAD, error) {
	key, err := t.DeriveKey("smeshery key transfer")
	if err != nil {
		return nil, err
	}
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	return cipher.NewGCMWithRandomNonce(block)
}
