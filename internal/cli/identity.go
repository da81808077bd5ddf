package cli

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/internal/node/datadir"
	"github.com/smeshery/smeshery/internal/platform/keyfile"
	"github.com/smeshery/smeshery/pkg/signing"
)

func identityCommand(e *env) *cobra.Command {
	return e.parent("identity", "manage the keys of identities and their signing records", "",
		identityList(e), identityCreate(e), identityInfo(e), identityExport(e), identityImport(e), identityReinitialize(e), identityQuarantine(e))
}

// identityFlags are the flags that identity commands share.
type identityFlags struct {
	command  *cobra.Command
	set      *pflag.FlagSet
	dir      *string
	database *string
	config   *string
	rest     []string
}

func newIdentityFlags(use, summary, text string) *identityFlags {
	c := &cobra.Command{Use: use, Short: summary, Long: text}
	fs := c.Flags()
	return &identityFlags{command: c, set: fs, dir: fs.String("data-dir", "", "`directory` of the node; default ~/smeshery/standalone")}
}

func (f *identityFlags) withDatabase() *identityFlags {
	f.database = f.set.String("database", "", "`URL` of the node's Postgres, if it is not in the data directory")
	f.config = f.set.String("config", "", "configuration `file` of the node's network; default is that of the data directory")
	return f
}

// parse checks the number of arguments and sets the default of --data-dir.
func (f *identityFlags) parse(args []string, least, most int) error {
	f.rest = args
	switch {
	case len(f.rest) < least:
		return usagef("missing argument")
	case most >= 0 && len(f.rest) > most:
		return usagef("unexpected argument %q", f.rest[most])
	}
	if *f.dir == "" {
		home, err := os.UserHomeDir()
		if err != nil {
			return usagef("--data-dir is required without a home directory: %w", err)
		}
		*f.dir = filepath.Join(home, "smeshery", "standalone")
	}
	return nil
}

func (f *identityFlags) keys() string { return filepath.Join(*f.dir, keyfile.Dir) }

// load reads the key files.
func (f *identityFlags) load() ([]keyfile.Identity, error) {
	found, err := keyfile.Load(f.keys())
	if errors.Is(err, keyfile.ErrExposed) {
		err = fmt.Errorf("%w; run `chmod 600` on it if no other user has read it", err)
	}
	return found, err
}

// find returns the identity with a file name or id.
func (f *identityFlags) find(name string) (keyfile.Identity, error) {
	found, err := f.load()
	if err != nil {
		return keyfile.Identity{}, err
	}
	i := slices.IndexFunc(found, func(k keyfile.Identity) bool {
		return k.Name == name || k.Name == name+".key" || k.Key.NodeID().String() == name
	})
	if i < 0 {
		return keyfile.Identity{}, fmt.Errorf("identity %s not found in %s", name, f.keys())
	}
	return found[i], nil
}

func identityCreate(e *env) *cobra.Command {
	f := newIdentityFlags("create [NAME.key …] [flags]", "create identities", `Creates key files in go-spacemesh's format, with the given names or the next unused
	ones. A running node uses them after a restart.`)
	count := f.set.Uint("count", 1, "`number` of identities to create if no name is given")
	total := f.set.Bool("total", false, "--count includes existing identities: create only the missing ones")
	return e.withRun(f.command, func(_ context.Context, args []string) (int, error) {
		if err := f.parse(args, 0, -1); err != nil {
			return exitError, err
		}
		if err := datadir.CheckOwner(*f.dir); err != nil {
			return exitError, err
		}
		found, err := f.load()
		if err != nil && !errors.Is(err, keyfile.ErrNoKeys) {
			return exitError, err
		}
		exists := make(map[string]bool)
		for _, k := range found {
			exists[k.Name] = true
		}
		names := f.rest
		if len(names) == 0 && *count > 100_000 {
			return exitError, usagef("--count %d, expected at most 100000", *count)
		}
		if len(names) == 0 {
			names = datadir.NewNames(found, int(*count)-bit(*total)*len(found))
		}
		for _, name := range names {
			switch {
			case filepath.Base(name) != name || !strings.HasSuffix(name, ".key") || name == ".key":
				return exitError, usagef("%q, expected a name such as a.key", name)
			case exists[name]:
				return exitError, fmt.Errorf("%s already exists; keys are never overwritten", name)
			}
		}
		// Also without keys: replicas must agree on the directory's id before the operator asks for it.
		if err := os.MkdirAll(f.keys(), 0o700); err != nil {
			return exitError, err
		}
		for _, name := range names {
			var seed [32]byte
			if _, err := rand.Read(seed[:]); err != nil {
				return exitError, err
			}
			k := keyfile.Identity{Name: name, Key: signing.NewKey(seed)}
			switch err := keyfile.Store(f.keys(), k); {
			case *total && errors.Is(err, os.ErrExist):
				continue // created by another replica at the same time
			case err != nil:
				return exitError, err
			}
			fmt.Fprintf(e.stdout, "%s %s\n", name, k.Key.NodeID())
		}
		return exitOK, nil
	})
}

func identityInfo(e *env) *cobra.Command {
	f := newIdentityFlags("info NAME.key [flags]", "show an identity", "Shows the key file and the id of an identity.")
	return e.withRun(f.command, func(_ context.Context, args []string) (int, error) {
		if err := f.parse(args, 1, 1); err != nil {
			return exitError, err
		}
		k, err := f.find(f.rest[0])
		if err != nil {
			return exitError, err
		}
		fmt.Fprintf(e.stdout, "file  %s\nid    %s\n", filepath.Join(f.keys(), k.Name), k.Key.NodeID())
		return exitOK, nil
	})
}
