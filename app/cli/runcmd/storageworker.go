package runcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/nodeconfig"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/post/enrollment"
	"github.com/smeshery/smeshery/internal/post/workerport"
	"github.com/smeshery/smeshery/pkg/network"
)

// workerSettingsFile, in the data directory of a storage worker, has the settings that its node has sent last.
const workerSettingsFile = "network.json"

// settingsTimeout is how long a start waits for newer settings.
const settingsTimeout = 5 * time.Second

// StorageWorker returns the command run storage-worker.
func StorageWorker(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "storage-worker HOST:PORT [flags]", Short: "give this machine's disks to a node",
		Long: `Initializes and proves PoST data for the node whose --worker-listener is at
HOST:PORT. "smeshery worker invite NAME" on the node prints this command with
a token. Only the first start needs that token; it gets the worker's certificate.
Each file system that is mounted below --disk-root is a disk.
The worker needs no database, and gets no keys of identities. It also accepts
the other flags of smeshery run. See docs/tutorials/storage.md.`,
	}
	// The directory of the preset may belong to a node, often to one of go-spacemesh.
	defaultDir := config.DataDir("storage-worker")
	var flags []string
	c.Flags().AddFlagSet(nodeconfig.Record(&flags))
	nodeconfig.Show(c.Flags(), network.MainnetName, "disk", "disk-root", "data-dir", "copy-listener",
		"copy-address", "allow-system-disk", "gpu-workers", "gpu-certs", "metrics-listener")
	c.Flag("data-dir").Usage = "`DIRECTORY` for the worker's certificate (default " +
		defaultDir + ")"
	token := c.Flags().String("token", "", "`token` of the invitation; it is ignored once it has been used")
	return command.WithArgs(c, 1, 1, func(ctx context.Context, args []string) error {
		if host, port, _ := net.SplitHostPort(args[0]); host == "" || port == "" {
			return command.Usagef("%q, expected the HOST:PORT of the node's --worker-listener", args[0])
		}
		dir := cmp.Or(lastValue(flags, "data-dir", "data-folder"), os.Getenv("SMESHERY_MAIN_DATA_FOLDER"), defaultDir)
		worker := &storageWorker{ui: ui, node: args[0], dir: dir}
		name, err := worker.logIn(ctx, *token)
		if err != nil {
			return err
		}
		if given := lastValue(flags, "name"); given != "" && given != name {
			return command.Usagef("--name is %q, but the worker's certificate has the name %q", given, name)
		}
		if err := worker.updateSettings(ctx); err != nil {
			return err
		}
		resolve := nodeconfig.ResolveFrom(config.Input{Path: filepath.Join(dir, workerSettingsFile)})
		cfg, err := resolve(append(flags, "--target="+contract.PostWorkerService, "--smeshing-start=false",
			"--nats="+workerport.Scheme+worker.node, "--data-dir="+dir, "--name="+name))
		if err != nil {
			return err
		}
		return runServices(ctx, ui, cfg, flags)
	})
}

// lastValue returns what some recorded flags set one setting to. The flags that the help shows keep no value.
func lastValue(recorded []string, names ...string) (value string) {
	for _, flag := range recorded {
		if name, given, _ := strings.Cut(strings.TrimPrefix(flag, "--"), "="); slices.Contains(names, name) {
			value = given
		}
	}
	return value
}

// storageWorker prepares the data directory of a worker.
type storageWorker struct {
	ui *terminal.UI
	// node is the address of the worker listener.
	node, dir string
}

// logIn returns the name of the worker. It joins first if the token is new to it.
func (w *storageWorker) logIn(ctx context.Context, tokenText string) (name string, _ error) {
	credentials, err := enrollment.LoadCredentials(w.dir)
	if tokenText == "" && errors.Is(err, fs.ErrNotExist) {
		return "", command.Usagef(`--token is missing, and %s has no certificate; run "smeshery worker invite NAME" `+
			`on the node`, w.dir)
	}
	if tokenText == "" {
		if err != nil {
			return "", err
		}
		return credentials.Name(), nil
	}

	token, tokenErr := enrollment.ParseToken(tokenText)
	if tokenErr != nil {
		return "", command.Usagef("--token: %v", tokenErr)
	}
	hasCredentials := err == nil
	if hasCredentials && credentials.IsFrom(token) {
		return credentials.Name(), nil
	}
	joined, err := workerport.Join(ctx, w.node, token, w.dir)
	switch {
	case err == nil:
		fmt.Fprintf(w.ui.Stderr, "joined as %s; the certificate is in %s\n", joined.Name(), w.dir)
		return joined.Name(), nil
	case hasCredentials: // an old token may be left in the flags of a service
		fmt.Fprintf(w.ui.Stderr, "note: --token is not used, and the worker stays %s: %v\n", credentials.Name(), err)
		return credentials.Name(), nil
	default:
		return "", fmt.Errorf("join the node: %w", err)
	}
}

// updateSettings fetches the network's settings. If the node is down, the worker starts with the last ones.
func (w *storageWorker) updateSettings(ctx context.Context) error {
	client, err := workerport.NewClient(w.node, w.dir, slog.New(slog.DiscardHandler))
	if err != nil {
		return err
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(ctx, settingsTimeout)
	defer cancel()
	path := filepath.Join(w.dir, workerSettingsFile)
	settings, err := client.Settings(ctx)
	if err == nil {
		return atomicfile.Replace(path, settings, 0o644)
	}
	if _, statErr := os.Stat(path); statErr == nil {
		return nil // the log of the worker tells why the node does not answer
	}
	return fmt.Errorf("get the network's settings: %w", err)
}
