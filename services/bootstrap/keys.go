package bootstrap

import (
	"crypto/ed25519"
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/pkg/peer/bootstrap"
)

// KeyName is the name of the server's key among the keys of a network.
const KeyName = "bootstrap.key"

// signingKeys are the server's keys. It has several during a rotation, because members change their URLs one by one.
type signingKeys []ed25519.PrivateKey

// namedBy returns the key that a URL or its path names; nil if it names none of these keys.
func (k signingKeys) namedBy(url string) ed25519.PrivateKey {
	public, _ := bootstrap.KeyOf(url) // a malformed key equals none
	for _, key := range k {
		if public.Equal(key.Public()) {
			return key
		}
	}
	return nil
}

// loadKeys reads the key file, which must have the key that the URL names. If that names none, nothing is signed.
func (c *Config) loadKeys() (signingKeys, error) {
	if public, err := bootstrap.KeyOf(c.URL); public == nil {
		return nil, err
	}
	if c.BootstrapKeyFile == "" {
		return nil, errors.New("the setting is missing")
	}
	keys, err := keyfile.LoadSeeds(c.BootstrapKeyFile)
	if err == nil && signingKeys(keys).namedBy(c.URL) == nil {
		return nil, fmt.Errorf("%s has a different key", c.BootstrapKeyFile)
	}
	return keys, err
}

// keyFor returns the key for the documents in a directory of the server; nil if documents are not signed.
func (s *Service) keyFor(dir string) ed25519.PrivateKey {
	keys := s.keys()
	if requested := keys.namedBy(dir); requested != nil {
		return requested
	}
	return keys.namedBy(s.cfg.URL) // a proxy may have removed the key from the path
}
