package p2p

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/libp2p/go-libp2p/core/crypto"
	libpeer "github.com/libp2p/go-libp2p/core/peer"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/textfile"
	"github.com/smeshery/smeshery/pkg/peer"
)

const keyFile = "p2p.key"

// loadKey reads the host's key from a file. Without one it reads it from dir, or creates it there (spec 08 §2.1).
func loadKey(dir, file string) (crypto.PrivKey, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("p2p key: %w", err)
	}
	path := cmp.Or(file, filepath.Join(dir, keyFile))
	raw, err := textfile.Read(path, textfile.Small)
	if errors.Is(err, fs.ErrNotExist) && file == "" {
		return createKey(path)
	}
	if err != nil {
		return nil, fmt.Errorf("p2p key: %w", err)
	}
	key, err := peer.ParseKeyFile(raw)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, textfile.WithLine(raw, err))
	}
	return crypto.UnmarshalPrivateKey(key.Protobuf())
}

func createKey(path string) (crypto.PrivKey, error) {
	var seed [32]byte
	_, _ = rand.Read(seed[:]) // never fails
	key := peer.NewHostKey(seed)
	if err := atomicfile.Create(path, key.File(), 0o600); err != nil {
		return nil, fmt.Errorf("p2p key: %w", err)
	}
	return crypto.UnmarshalPrivateKey(key.Protobuf())
}

// PeerID returns the peer id of the host whose Config.Dir is dir. It creates the key if there
// is none.
func PeerID(dir string) (string, error) {
	key, err := loadKey(dir, "")
	if err != nil {
		return "", err
	}
	id, err := libpeer.IDFromPrivateKey(key)
	return id.String(), err
}
