package keyfile

import (
	"crypto/ed25519"
	"encoding/base64"
	"fmt"
	"strings"

	"github.com/smeshery/smeshery/internal/platform/textfile"
)

// FormatSeed returns the content of the key file of a PoET or a certifier: the key's seed in base64.
func FormatSeed(key ed25519.PrivateKey) []byte {
	return base64.StdEncoding.AppendEncode(nil, key.Seed())
}

// LoadSeed reads a file of FormatSeed.
func LoadSeed(path string) (ed25519.PrivateKey, error) {
	keys, err := LoadSeeds(path)
	if err != nil {
		return nil, err
	}
	if len(keys) != 1 {
		return nil, fmt.Errorf("%s: expected one key of %d bytes in base64", path, ed25519.SeedSize)
	}
	return keys[0], nil
}

// LoadSeeds reads a file that has a key of FormatSeed on each line.
func LoadSeeds(path string) (keys []ed25519.PrivateKey, _ error) {
	raw, err := textfile.Read(path, textfile.Small)
	if err != nil {
		return nil, err
	}
	for line := range strings.FieldsSeq(string(raw)) {
		seed, err := base64.StdEncoding.DecodeString(line)
		if err != nil || len(seed) != ed25519.SeedSize {
			return nil, fmt.Errorf("%s: key %d: expected %d bytes in base64", path, len(keys)+1, ed25519.SeedSize)
		}
		keys = append(keys, ed25519.NewKeyFromSeed(seed))
	}
	return keys, nil
}
