package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/internal/app/config"
	"github.com/smeshery/smeshery/internal/app/node/datadir"
)

const postFlagsText = `Usage: smeshery post flags [flags]

Prints the flags that post-services need for a network, and the node's RandomX mode, for example:

  post-service --dir DIR --address http://NODE:9094 --threads 4 $(smeshery post flags --preset testnet)

The network:
  --data-dir DIR            that of a node's data directory,
  --config FILE, -c FILE    or of a node's configuration,
  --preset NAME, -p NAME    or a known one (default mainnet)
`

func postServiceFlags(e *env) *cobra.Command {
	help := func() string { return postFlagsText }
	return e.configured("flags", "print the flags that post-services need for a network", help, config.Input{},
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
