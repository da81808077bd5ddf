package bus

import (
	"crypto/ed25519"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	natsd "github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nkeys"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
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
	for service := range keys {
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
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("nats key: %w", err)
	}
	if raw, err := hex.DecodeString(strings.TrimSpace(string(text))); err == nil && len(raw) == ed25519.SeedSize {
		return nkeys.FromRawSeed(nkeys.PrefixByteUser, raw)
	}
	pair, err := nkeys.ParseDecoratedUserNKey(text)
	if err != nil {
		return nil, fmt.Errorf("nats key %s: %w; expected the seed of a user, or 64 hexadecimal digits", path, err)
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
		users = append(users, &natsd.NkeyUser{Nkey: public, Permissions: &natsd.Permissions{
			Publish:   &natsd.SubjectPermission{Allow: a.Publish},
			Subscribe: &natsd.SubjectPermission{Allow: a.Subscribe},
		}})
	}
	return users, nil
}

// Authorization returns the authorization block for the configuration of a NATS server: each
// service has the permissions of its contract.Account.
func (k Keys) Authorization() (string, error) {
	var b strings.Builder
	b.WriteString("authorization {\n  users = [\n")
	for _, a := range contract.Accounts() {
		public, err := k[a.Service].PublicKey()
		if err != nil {
			return "", fmt.Errorf("key of %s: %w", a.Service, err)
		}
		fmt.Fprintf(&b, "    # %s\n    { nkey: %s, permissions: {\n", a.Service, public)
		fmt.Fprintf(&b, "      publish: { allow: [%s] }\n", quoted(a.Publish))
		fmt.Fprintf(&b, "      subscribe: { allow: [%s] }\n    } }\n", quoted(a.Subscribe))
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

// login returns the options for the server and the credentials.
func (cfg Config) login() ([]nats.Option, error) {
	switch {
	case cfg.Server != nil:
		pair := cfg.Server.keys[cfg.Service]
		public, err := pair.PublicKey()
		return []nats.Option{
			nats.InProcessServer(cfg.Server.ns), nats.Nkey(public, pair.Sign), nats.Timeout(embeddedLogin),
		}, err
	case cfg.Credentials == "":
		return nil, nil
	}
	if st, err := os.Stat(cfg.Credentials); err == nil && !st.IsDir() {
		return []nats.Option{nats.UserCredentials(cfg.Credentials)}, nil
	}
	pair, err := readKey(keyFile(cfg.Credentials, cfg.Service))
	if err != nil {
		return nil, err
	}
	public, err := pair.PublicKey()
	return []nats.Option{nats.Nkey(public, pair.Sign)}, err
}
