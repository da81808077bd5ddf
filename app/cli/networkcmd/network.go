package networkcmd

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"path/filepath"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/nodeconfig"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/launch"
	"github.com/smeshery/smeshery/pkg/network"
)

const networkCreateText = `Writes a new network's files to a directory: the network config (config.json) that
nodes use to join, private keys for the bootnodes, PoETs and certifier, Helm chart values, and a README.md with
the commands to start the network. It does not start anything. go-spacemesh nodes can join only if you pass
--allow-go-spacemesh.

The epoch and the cycle gap are the shortest that let the members' largest hard disk earn in full while reading
at most 550 TB a year. A test network keeps short epochs; that is one with --test, another preset, or identities
below 1 GiB. Other timings that you do not set are scaled from the preset.

In a terminal, the command prompts for anything that is not set by a flag. If the parameters are incompatible,
it explains why and writes nothing.

With --from-checkpoint, it restarts a stopped network. Balances, vaults, identities, the genesis and layer
numbers are preserved, and existing PoST data earns rewards again. See docs/operations/networks.md.`

// New returns the command network.
func New(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "create --name NAME [flags]", Short: "write the files for a new or restarted network",
		Long: networkCreateText, DisableFlagsInUseLine: true,
	}
	f := newLaunchFlags(c)
	command.WithRun(c, func(ctx context.Context) error {
		var ask *interview
		if !f.yes && ui.Keyboard != nil {
			ask = newInterview(ui.Keyboard, ui.Stderr, f)
		}
		return createNetwork(ctx, ui, f, ask)
	})
	return command.Parent(ui, "network", "launch, restart or replay a network", "", c)
}

// createNetwork writes the files of the network, and prints how to start it. It asks questions unless ask is nil.
func createNetwork(ctx context.Context, ui *terminal.UI, f *launchFlags, ask *interview) error {
	if ask != nil {
		if err := ask.all(ctx); err != nil {
			return err
		}
	}
	created, err := f.createOrAskAgain(ctx, ui, ask)
	if err != nil {
		return err
	}
	text := ui.ForText(*f.asJSON).Stdout
	fmt.Fprintln(text, created.Summary())
	for _, note := range created.Notes {
		fmt.Fprintf(text, "Note: %s\n\n", note)
	}
	fmt.Fprint(text, created.Guide(f.dir()))
	if !*f.asJSON {
		return nil
	}
	genesis := created.Params.Genesis
	id := genesis.ID()
	tradeoffs := &created.Tradeoffs
	result := terminal.Object{
		"name": created.Name, "directory": f.dir(), "config": filepath.Join(f.dir(), "config.json"),
		"genesis_id": hex.EncodeToString(id[:]), "genesis_time": genesis.Time.UTC(), "hrp": created.Params.HRP,
		"first_rewards": tradeoffs.FirstRewards.UTC(), "longest_pause_seconds": tradeoffs.LongestPause.Seconds(),
		"first_year_issuance": strconv.FormatUint(tradeoffs.Issuance, 10),
	}
	if disk := tradeoffs.Disk; disk != nil {
		result["earning_share"] = disk.Share
		result["disk_bytes_read_per_year"] = disk.YearlyReads
	}
	return ui.PrintJSON(result)
}

// createOrAskAgain asks for other parameters as long as they do not work together. A restart cannot change them.
func (f *launchFlags) createOrAskAgain(ctx context.Context, ui *terminal.UI, ask *interview) (*launch.Network, error) {
	for {
		created, err := f.create(ctx, ui)
		if !errors.As(err, new(config.Problems)) {
			return created, err
		}
		err = fmt.Errorf("these parameters are incompatible, so nothing was written:\n%w", err)
		if ask == nil || f.Checkpoint != "" {
			return nil, err
		}
		fmt.Fprintf(ui.Stderr, "\n%v\n\n", err)
		if err := ask.again(ctx); err != nil {
			return nil, err
		}
	}
}

func (f *launchFlags) dir() string { return cmp.Or(f.out, f.Name) }

func (f *launchFlags) create(ctx context.Context, ui *terminal.UI) (_ *launch.Network, err error) {
	if err := f.validate(); err != nil {
		return nil, err
	}
	if f.Checkpoint != "" {
		if err := f.findOldConfig(ui); err != nil {
			return nil, err
		}
		fmt.Fprintf(ui.Stderr, "reading %s; that may take hours for a large network\n", f.Checkpoint)
	}
	options := f.Options
	if options.Config, err = f.resolve(); err != nil {
		return nil, err
	}
	for len(options.Services.Bootnodes) < f.bootnodes {
		options.Services.Bootnodes = append(options.Services.Bootnodes, "") // it gets the default address
	}
	options.Now = time.Now
	return launch.Create(ctx, f.dir(), options)
}

// findOldConfig uses the configuration file beside the checkpoint, unless a flag names the network.
func (f *launchFlags) findOldConfig(ui *terminal.UI) (err error) {
	if f.set.Changed("network") || f.set.Changed("config") || f.set.Changed("preset") {
		return nil
	}
	if f.config, err = nodeconfig.FileIn(filepath.Dir(f.Checkpoint)); err != nil {
		return err
	}
	if f.config != "" {
		fmt.Fprintf(ui.Stderr, "reading the network from %s\n", f.config)
	}
	return nil
}

// resolve returns the settings of the preset, the file and the flags. The settings of a node in the environment are
// ignored.
func (f *launchFlags) resolve() (*config.Config, error) {
	in := config.Input{Optional: true, Args: append(nodeconfig.Files(f.set), f.settings...), Path: f.config}
	if f.preset != "" && f.preset != network.MainnetName { // it must not override the preset of the file
		in.Args = append([]string{"--preset", f.preset}, in.Args...)
	}
	if f.hrp != "" {
		in.Environ = []string{"SMESHERY_MAIN_NETWORK_HRP=" + f.hrp}
	}
	cfg, _, err := config.Resolve(in)
	if err != nil {
		return nil, command.Usage(err)
	}
	if cfg.Main.Standalone || cfg.Preset == network.StandaloneName {
		return nil, command.Usagef("a standalone network has no other members; use --preset fastnet")
	}
	if f.preset == network.MainnetName && cfg.Preset != "" {
		return nil, command.Usagef("--preset is %s, but %s uses the preset %s", f.preset,
			cmp.Or(f.network, f.config), cfg.Preset)
	}
	return cfg, nil
}
