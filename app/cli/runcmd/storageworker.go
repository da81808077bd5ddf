package runcmd

import (
	"context"
	"errors"
	"io/fs"
	"net"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/nodeconfig"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/network"
)

// StorageWorker returns the command storage-worker.
func StorageWorker(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "storage-worker HOST:PORT [flags]", Short: "give this machine's disks to a node",
		Long: `Initializes and proves PoST data for the node whose --storage-listener is at
HOST:PORT. Copy storage-workers/login from that node's data directory first.
The worker needs no database, and gets no keys of identities. It also accepts
the other flags of smeshery run. See docs/tutorials/storage.md.`,
	}
	// The directory of the preset may belong to a node, often to one of go-spacemesh.
	workerDir := config.DataDir("storage-worker")
	var flags []string
	c.Flags().AddFlagSet(nodeconfig.Record(&flags))
	nodeconfig.Show(c.Flags(), network.MainnetName, "disk", "name", "data-dir", "gpu-workers", "gpu-certs",
		"metrics-listener")
	c.Flag("data-dir").Usage = "`DIRECTORY` for what the worker knows of its disks (default " + workerDir + ")"
	login := c.Flags().String("login", "", "`directory` that was copied from the node")
	return command.WithArgs(c, 1, 1, func(ctx context.Context, args []string) error {
		if host, port, _ := net.SplitHostPort(args[0]); host == "" || port == "" {
			return command.Usagef("%q, expected the HOST:PORT of the node's --storage-listener", args[0])
		}
		settings := filepath.Join(*login, datadir.LoginConfig)
		if _, err := os.Stat(settings); *login == "" || errors.Is(err, fs.ErrNotExist) {
			return command.Usagef("--login is %q, expected a copy of %s from the node's data directory",
				*login, datadir.StorageLogin)
		}
		resolve := nodeconfig.ResolveFrom(config.Input{
			Path:    settings,
			Environ: []string{"SMESHERY_MAIN_DATA_FOLDER=" + workerDir},
		})
		cfg, err := resolve(append(flags, "--target="+contract.PostWorkerService, "--smeshing-start=false",
			"--nats="+bus.NodeScheme+args[0], "--nats-credentials="+*login))
		if err != nil {
			return err
		}
		if len(cfg.Smeshery.Disks) == 0 { // the default would fill the system's disk
			return command.Usagef("--disk is missing: a directory for PoST data, such as d1=/mnt/d1")
		}
		return runServices(ctx, ui, cfg, flags)
	})
}
