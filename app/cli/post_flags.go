package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/pkg/network"
)

const postFlagsText = `Prints the flags that post-services need for a network, and the node's RandomX mode.
The network is that of --data-dir, --config or --preset. Without them it is that of the only node in the usual
places, or mainnet if there is none.`

func postServiceFlags(e *env) *cobra.Command {
	return e.configured("flags", "print the flags that post-services need for a network", postFlagsText,
		network.MainnetName, findNode,
		func(_ context.Context, cfg *config.Config) error { return printPostFlags(e, cfg) })
}

func printPostFlags(e *env, cfg *config.Config) error {
	if cfg.IsSet("main.data-folder") {
		var err error
		if cfg, err = datadir.Resume(cfg, time.Now()); errors.Is(err, fs.ErrNotExist) {
			err = fmt.Errorf("%w; use the node's configuration, with --config instead", err)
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
	fmt.Fprintf(e.stdout, "--min-num-units %d --max-num-units %d --k1 %d --k2 %d --pow-difficulty %x -n %d -r 1 -p 1",
		p.MinNumUnits, p.MaxNumUnits, p.K1, p.K2, p.PowDifficulty, p.ScryptN)
	fmt.Fprintf(e.stdout, " --randomx-mode %s\n", cfg.Smeshing.ProvingOpts.RandomXMode)
	return nil
}
