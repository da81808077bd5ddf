package identitycmd

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/dustin/go-humanize/english"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/nodeapi"
	"github.com/smeshery/smeshery/app/cli/nodeconfig"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/domain/tags"
)

// New returns the command identity.
func New(ui *terminal.UI) *cobra.Command {
	return command.Parent(ui, "identity", "manage identities, their keys and their PoST data",
		"If the node is running, these commands use its API. If it is stopped, they use its files and database "+
			"directly.",
		identityList(ui), identityInfo(ui), nodeapi.OfferToKubectl(identityCreate(ui)),
		identityInitialize(ui), identityCheckData(ui), identitySaveKeys(ui),
		identitySchedule(ui), identityExport(ui), identityImport(ui), identityPack(ui), identityUnits(ui),
		identityMove(ui), identityTag(ui), identityResume(ui), identityBackup(ui))
}

// identityFlags are the flags that identity commands share.
type identityFlags struct {
	command  *cobra.Command
	set      *pflag.FlagSet
	dir      *string
	database *string
	args     []string
	asJSON   *bool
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

func (f *identityFlags) withJSON() *identityFlags {
	f.asJSON = command.JSONFlag(f.set)
	return f
}

// withArgs also sets args, and the default of --data-dir.
func (f *identityFlags) withArgs(least, most int, run func(context.Context, []string) error) *cobra.Command {
	f.command.PreRunE = func(_ *cobra.Command, args []string) error {
		f.args = args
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

// findKey returns the identity with a file name, or else with an id, which may be shortened.
func findKey(dir, name string) (keyfile.Identity, error) {
	found, err := loadKeys(dir)
	if err != nil {
		return keyfile.Identity{}, err
	}
	hasName := func(k keyfile.Identity) bool { return k.Name == name || k.Name == name+".key" }
	if i := slices.IndexFunc(found, hasName); i >= 0 {
		return found[i], nil
	}
	found = slices.DeleteFunc(found, func(k keyfile.Identity) bool { return !hasID(k, name) })
	switch {
	case len(found) == 0 && (tags.IsSelector(name) || keyfile.IsPattern(name)):
		return keyfile.Identity{}, fmt.Errorf("%.80q needs a running node; otherwise use a name or an id", name)
	case len(found) == 0:
		return keyfile.Identity{}, fmt.Errorf("identity %s not found in %s", name, filepath.Join(dir, keyfile.Dir))
	case len(found) == 1:
		return found[0], nil
	default:
		return keyfile.Identity{}, fmt.Errorf("several identities have an id like %s; use the key file name", name)
	}
}

func hasID(k keyfile.Identity, text string) bool {
	id, isID := keyfile.ParseShortID(text)
	return isID && id.Matches(k.Key.NodeID().String())
}

// namedID is an identity in the JSON of the commands that create, pack or import identities.
type namedID struct {
	// Name is empty if the command has not seen the key file.
	Name string `json:"name,omitempty"`
	ID   string `json:"id"`
}

// printIdentities prints the JSON of a command that has dealt with some identities. It adds them to other fields.
func printIdentities(ui *terminal.UI, identities []namedID, fields terminal.Object) error {
	result := terminal.Object{"identities": append([]namedID{}, identities...)} // none is [], and not null
	maps.Copy(result, fields)
	return ui.PrintJSON(result)
}

func countIdentities(n int) string { return english.Plural(n, "identity", "") }

// nodeSettings returns the settings with which this node would start.
func (f *identityFlags) nodeSettings(runFlags ...string) (*config.Config, error) {
	cfg, _, err := config.Resolve(config.Input{
		Optional: true, Environ: os.Environ(),
		Args: slices.Concat(runFlags, nodeconfig.Files(f.set), []string{"--data-dir", *f.dir}),
	})
	if err != nil {
		return nil, command.Usage(err)
	}
	return nodeconfig.AsStarted(cfg)
}
