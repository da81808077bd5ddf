package bus

import (
	"crypto/ed25519"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	natsd "github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nkeys"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/textfile"
)

// Keys has the secret keys of all accounts, by service.
type Keys map[string]nkeys.KeyPair

// NewKeys generates keys for all accounts.
func NewKeys() (Keys, error) {
	keys := make(Keys)
	for _, a := range contract.Accounts() {
		service := a.Service
		pair, err := nkeys.CreateUser()
		if err != nil {
			return nil, fmt.Errorf("key of %s: %w", service, err)
		}
		keys[service] = pair
	}
	return keys, nil
}

// keyFile returns the path of a service's key file.
func keyFile(dir, service string) string { return filepath.Join(dir, service+".nk") }

// ReadKeys reads the keys that Write stored in a directory, and generates missing ones.
func ReadKeys(dir string) (Keys, error) {
	keys, err := NewKeys()
	if err != nil {
		return nil, err
	}
	existing, err := readExistingKeys(dir)
	if err != nil {
		return nil, err
	}
	maps.Copy(keys, existing)
	return keys, nil
}

func readExistingKeys(dir string) (Keys, error) {
	keys := make(Keys)
	for _, a := range contract.Accounts() {
		service := a.Service
		pair, err := readKey(keyFile(dir, service))
		if errors.Is(err, os.ErrNotExist) {
			continue
		}
		if err != nil {
			return nil, err
		}
		keys[service] = pair
	}
	return keys, nil
}

// readKey reads a file with the seed of a key: in the format of NATS, or as 64 hexadecimal
// digits, which Helm and secret stores can generate.
func readKey(path string) (nkeys.KeyPair, error) {
	text, err := textfile.Read(path, textfile.Small)
	if err != nil {
		return nil, fmt.Errorf("nats key: %w", err)
	}
	if raw, err := hex.DecodeString(strings.TrimSpace(string(text))); err == nil && len(raw) == ed25519.SeedSize {
		return nkeys.FromRawSeed(nkeys.PrefixByteUser, raw)
	}
	pair, err := nkeys.ParseDecoratedUserNKey(text)
	if err != nil {
		return nil, fmt.Errorf("nats key %s: %w; expected a user seed, or 64 hexadecimal digits", path, err)
	}
	return pair, nil
}

// Write stores each key as dir/SERVICE.nk with mode 0600, unless that exists. A service needs only its own file.
func (k Keys) Write(dir string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("nats keys: %w", err)
	}
	for service, pair := range k {
		seed, err := pair.Seed()
		if err == nil {
			err = atomicfile.Create(keyFile(dir, service), append(seed, '\n'), 0o600)
		}
		if err != nil && !errors.Is(err, os.ErrExist) {
			return fmt.Errorf("nats key of %s: %w", service, err)
		}
	}
	return nil
}

// users returns the accounts for an embedded server.
func (k Keys) users() ([]*natsd.NkeyUser, error) {
	var users []*natsd.NkeyUser
	for _, a := range contract.Accounts() {
		public, err := k[a.Service].PublicKey()
		if err != nil {
			return nil, fmt.Errorf("key of %s: %w", a.Service, err)
		}
		users = append(users, userOf(a, public))
	}
	return users, nil
}

func userOf(a contract.Account, publicKey string) *natsd.NkeyUser {
	return &natsd.NkeyUser{Nkey: publicKey, Permissions: &natsd.Permissions{
		Publish:   &natsd.SubjectPermission{Allow: a.Publish},
		Subscribe: &natsd.SubjectPermission{Allow: a.Subscribe},
	}}
}

// Authorization returns the authorization block for the configuration of a NATS server: each
// service has the permissions of its contract.Account. During a rotation, the block also admits other keys.
func (k Keys) Authorization(others ...Keys) (string, error) {
	var b strings.Builder
	b.WriteString("authorization {\n  users = [\n")
	for _, a := range contract.Accounts() {
		var publicKeys []string
		for _, keys := range append([]Keys{k}, others...) {
			public, err := keys[a.Service].PublicKey()
			if err != nil {
				return "", fmt.Errorf("key of %s: %w", a.Service, err)
			}
			publicKeys = append(publicKeys, public)
		}
		slices.Sort(publicKeys)
		for _, public := range slices.Compact(publicKeys) { // the server refuses a key that is listed twice
			fmt.Fprintf(&b, "    # %s\n    { nkey: %s, permissions: {\n", a.Service, public)
			fmt.Fprintf(&b, "      publish: { allow: [%s] }\n", quoted(a.Publish))
			fmt.Fprintf(&b, "      subscribe: { allow: [%s] }\n    } }\n", quoted(a.Subscribe))
		}
	}
	b.WriteString("  ]\n}\n")
	return b.String(), nil
}

func quoted(subjects []string) string {
	out := make([]string, len(subjects))
	for i, s := range subjects {
		out[i] = fmt.Sprintf("%q", s)
	}
	return strings.Join(out, ", ")
}
