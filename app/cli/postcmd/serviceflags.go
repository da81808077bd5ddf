package postcmd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/nodeconfig"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/pkg/network"
)

const postFlagsText = `Prints the flags that post-services need for a network, and the node's RandomX mode. The
network comes from --data-dir, --network, --config or --preset. If none is set, it comes from the only node in
the default locations, or is mainnet if there is no node.`

func postServiceFlags(ui *terminal.UI) *cobra.Command {
	return nodeconfig.Command(ui, "flags", "print the flags that post-services need for a network", postFlagsText,
		network.MainnetName, nodeconfig.Find,
		func(_ context.Context, cfg *config.Config) error { return printPostFlags(ui, cfg) })
}

func printPostFlags(ui *terminal.UI, cfg *config.Config) error {
	if cfg.IsSet("main.data-folder") {
		var err error
		if cfg, err = datadir.Resume(cfg, time.Now()); errors.Is(err, fs.ErrNotExist) {
			err = fmt.Errorf("%w; specify the network with --network instead", err)
		}
		if err != nil {
			return err
		}
	}
	n, err := cfg.Params()
	if err != nil {
		return err
	}
	p := &n.Post
	fmt.Fprintf(ui.Stdout, "--min-num-units %d --max-num-units %d --k1 %d --k2 %d --pow-difficulty %x -n %d -r 1 -p 1",
		p.MinNumUnits, p.MaxNumUnits, p.K1, p.K2, p.PowDifficulty, p.ScryptN)
	fmt.Fprintf(ui.Stdout, " --randomx-mode %s\n", cfg.Smeshing.ProvingOpts.RandomXMode)
	return nil
}
