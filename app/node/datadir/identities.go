package datadir

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/pkg/signing"
)

// identities creates keys until there are at least as many as configured.
func (p *preparation) identities() error {
	found, err := keyfile.Load(p.In(keyfile.Dir))
	if err != nil && !errors.Is(err, keyfile.ErrNoKeys) {
		return exposed(err)
	}
	count := p.Config.Smeshery.Identities
	if count < 0 || count > config.MaxIdentities {
		return p.Config.Check() // it returns the limits
	}
	for _, name := range NewNames(found, count-len(found)) {
		if len(found)+len(p.created) == 0 {
			name = keyfile.LocalName // the name that wallets expect
		}
		var seed [32]byte
		if _, err := io.ReadFull(p.random, seed[:]); err != nil {
			return err
		}
		p.created = append(p.created, keyfile.Identity{Name: name, Key: signing.NewKey(seed)})
	}
	p.Identities = slices.Concat(found, p.created)
	slices.SortFunc(p.Identities, func(a, b keyfile.Identity) int { return cmp.Compare(a.Name, b.Name) })
	return nil
}

// NewNames returns unused names for key files: a.key to z.key, then aa.key and so on.
// local.key counts as a.key.
func NewNames(found []keyfile.Identity, count int) (names []string) {
	used := make(map[string]bool)
	for _, f := range found {
		used[f.Name] = true
	}
	used[letters(0)] = used[letters(0)] || used[keyfile.LocalName]
	for i := 0; len(names) < count; i++ {
		if name := letters(i); !used[name] {
			names = append(names, name)
		}
	}
	return names
}

// letters returns the i-th name of a.key, b.key … z.key, aa.key …
func letters(i int) string {
	name := ""
	for i++; i > 0; i = (i - 1) / 26 {
		name = string(rune('a'+(i-1)%26)) + name
	}
	return name + ".key"
}

// exposed adds a fix to the error for a key file that other users can read.
func exposed(err error) error {
	if errors.Is(err, keyfile.ErrExposed) {
		return fmt.Errorf("%w; run `chmod 600` on it if no other user has read it", err)
	}
	return err
}
