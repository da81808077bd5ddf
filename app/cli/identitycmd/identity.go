package identitycmd

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/nodeconfig"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
)

// New returns the command identity.
func New(ui *terminal.UI) *cobra.Command {
	return command.Parent(ui, "identity", "inspect and change identities, their keys and their PoST data",
		"Commands use the API of a running node. Only for a stopped node do they use its files and its database.",
		identityList(ui), identityInfo(ui), identityCreate(ui), identityInitialize(ui), identityCheckData(ui),
		identitySchedule(ui), identityExport(ui), identityImport(ui), identityPack(ui), identityUnits(ui),
		identityMove(ui), identityResume(ui))
}

// identityFlags are the flags that identity commands share.
type identityFlags struct {
	command  *cobra.Command
	set      *pflag.FlagSet
	dir      *string
	database *string
	config   string
	args     []string
}

func newIdentityFlags(use, summary, text string) *identityFlags {
	c := &cobra.Command{Use: use, Short: summary, Long: text}
	fs := c.Flags()
	return &identityFlags{command: c, set: fs, dir: nodeconfig.DataDirFlag(fs)}
}

func (f *identityFlags) withDatabase() *identityFlags {
	f.database = f.set.String("database", "",
		"`URL` of the stopped node's Postgres, if it is not in the data directory")
	return f
}

// withArgs also sets args, config, and the default of --data-dir.
func (f *identityFlags) withArgs(least, most int, run func(context.Context, []string) error) *cobra.Command {
	f.command.PreRunE = func(_ *cobra.Command, args []string) error {
		f.args = args
		f.config = f.set.Lookup("config").Value.String()
		return nodeconfig.FindDataDir(f.set)
	}
	return command.WithArgs(f.command, least, most, run)
}

func (f *identityFlags) keys() string { return filepath.Join(*f.dir, keyfile.Dir) }

// loadKeys reads the key files of a data directory.
func loadKeys(dir string) ([]keyfile.Identity, error) {
	found, err := keyfile.Load(filepath.Join(dir, keyfile.Dir))
	if errors.Is(err, keyfile.ErrExposed) {
		err = fmt.Errorf("%w; run `chmod 600` on it if no other user has read it", err)
	}
	return found, err
}

// findKey returns the identity with a file name or id.
func findKey(dir, name string) (keyfile.Identity, error) {
	found, err := loadKeys(dir)
	if err != nil {
		return keyfile.Identity{}, err
	}
	i := slices.IndexFunc(found, func(k keyfile.Identity) bool {
		return k.Name == name || k.Name == name+".key" || k.Key.NodeID().String() == name
	})
	if i < 0 {
		return keyfile.Identity{}, fmt.Errorf("identity %s not found in %s", name, filepath.Join(dir, keyfile.Dir))
	}
	return found[i], nil
}
