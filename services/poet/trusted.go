package poet

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/time/rate"

	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/internal/platform/textfile"
	"github.com/smeshery/smeshery/pkg/poet/rest"
)

// followTrustedKeys returns a function for the current keys of the accepted certifiers, which are nil if there are
// none. It reads their files for each request, and keeps the previous keys while a file is invalid.
func (s *Service) followTrustedKeys() (func() *rest.TrustedKeys, error) {
	if s.cfg.CertifierKeyFile == "" && s.cfg.CertifierKeys == "" {
		return func() *rest.TrustedKeys { return nil }, nil
	}
	warnings := &rate.Sometimes{Interval: time.Minute}
	return diskwatch.LastValid(func() (*rest.TrustedKeys, error) {
		keys, err := s.readTrustedKeys()
		if err != nil {
			warnings.Do(func() { s.deps.Log.Warn("reading the keys of certifiers failed", telemetry.KeyErr, err) })
		}
		return keys, err
	})
}

func (s *Service) readTrustedKeys() (_ *rest.TrustedKeys, err error) {
	keys := new(rest.TrustedKeys)
	if s.cfg.CertifierKeyFile != "" {
		if keys.Default, err = readPublicKey(s.cfg.CertifierKeyFile); err != nil {
			return nil, fmt.Errorf("certifier key: %w", err)
		}
	}
	if s.cfg.CertifierKeys != "" {
		if keys.More, err = readPublicKeys(s.cfg.CertifierKeys); err != nil {
			return nil, fmt.Errorf("trusted keys: %w", err)
		}
	}
	return keys, nil
}

func readPublicKeys(dir string) (keys []ed25519.PublicKey, err error) {
	err = filepath.WalkDir(dir, func(path string, entry os.DirEntry, err error) error {
		if err != nil || entry.IsDir() || filepath.Ext(path) != ".key" {
			return err
		}
		key, err := readPublicKey(path)
		keys = append(keys, key)
		return err
	})
	return keys, err
}

func readPublicKey(path string) (ed25519.PublicKey, error) {
	raw, err := textfile.Read(path, textfile.Small)
	if err != nil {
		return nil, err
	}
	key, err := rest.ParseKeyFile(bytes.TrimSpace(raw))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return key, nil
}

// Errors of reloading trusted keys; other PoET servers use the same texts.
var (
	errNoCertificates = errors.New("certificate is not supported")
	errNoKeysDir      = errors.New("trusted keys directory path is not set")
)

// reloadTrusted is for the tools of other PoET servers. This server needs no such call, which only reports whether the
// files are valid.
func (s *Service) reloadTrusted() error {
	if s.trusted() == nil {
		return errNoCertificates
	}
	if s.cfg.CertifierKeys == "" {
		return errNoKeysDir
	}
	_, err := s.readTrustedKeys()
	return err
}
