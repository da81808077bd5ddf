package runcmd

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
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
		Use: "storage-worker HOST:PORT [flags]", Short: "provide this machine's disks to a node",
		Long: `Initializes and proves PoST data for a node.
` + joinText + `
Every filesystem mounted under --disk-root is used as a disk. The worker needs no database and never receives
identity keys. It also accepts the other smeshery run flags. See docs/operations/workers.md.`,
	}
	w := newPostWorker(ui, c, contract.StorageRole, "disk", "disk-root", "data-dir", "copy-listener",
		"copy-address", "allow-system-disk", "metrics-listener")
	return command.WithArgs(c, 1, 1, func(ctx context.Context, args []string) error { return w.run(ctx, args[0]) })
}

// K2PowWorker returns the command run k2pow-worker.
func K2PowWorker(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "k2pow-worker HOST:PORT [flags]", Short: "provide this machine's CPU cores to a node",
		Long: "Solves proofs of work for storage workers that run with --remote-k2pow cluster.\n" + joinText,
	}
	w := newPostWorker(ui, c, contract.K2PowRole, "data-dir", "metrics-listener")
	return command.WithArgs(c, 1, 1, func(ctx context.Context, args []string) error {
		return w.run(ctx, args[0], "--disk=none", "--copy-listener=")
	})
}

// postWorker runs the service post-worker for a node on another machine.
type postWorker struct {
	ui         *terminal.UI
	join       *joinFlags
	defaultDir string
	// flags has the settings that the command was given.
	flags []string
}

// newPostWorker adds the flags of all settings to a command. Its help shows some of them.
func newPostWorker(ui *terminal.UI, c *cobra.Command, role string, shown ...string) *postWorker {
	// The directory of the preset may belong to a node, often to one of go-spacemesh.
	w := &postWorker{ui: ui, join: newJoinFlags(c.Flags(), role), defaultDir: config.DataDir(role + "-worker")}
	c.Flags().AddFlagSet(nodeconfig.Record(&w.flags))
	nodeconfig.Show(c.Flags(), network.MainnetName, shown...)
	c.Flag("data-dir").Usage = "`DIRECTORY` for the worker's certificate and state (default " + w.defaultDir + ")"
	return w
}

func (w *postWorker) run(ctx context.Context, addresses string, flagsOfRole ...string) error {
	if lastValue(w.flags, "gpu-workers") != "" {
		return command.Usagef("--gpu-workers is a node flag; the node passes it on to its workers")
	}
	dir := cmp.Or(dataDirIn(w.flags), os.Getenv("SMESHERY_MAIN_DATA_FOLDER"), w.defaultDir)
	return recordingFailure(dir, func() error { return w.runIn(ctx, dir, addresses, flagsOfRole) })
}

func (w *postWorker) runIn(ctx context.Context, dir, addresses string, flagsOfRole []string) error {
	log := w.ui.Logger(slog.LevelInfo)
	member, err := w.join.logIn(ctx, addresses, dir, log)
	if err != nil {
		return err
	}
	if given := lastValue(w.flags, "name"); given != "" && given != member.server {
		return command.Usagef("--name is %q, but the worker's certificate has the name %q", given, member.server)
	}
	if err := updateSettings(ctx, member.Member, dir, log); err != nil {
		return err
	}
	resolve := nodeconfig.ResolveFrom(config.Input{Path: filepath.Join(dir, workerSettingsFile)})
	cfg, err := resolve(slices.Concat(w.flags, flagsOfRole, []string{
		"--target=" + contract.PostWorkerService, "--smeshing-start=false",
		"--data-dir=" + dir, "--name=" + member.server,
	}))
	if err != nil {
		return err
	}
	return runServices(ctx, w.ui, cfg, w.flags, &member)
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

// updateSettings fetches the network's settings. If the node is down, the worker starts with the last ones. A new
// worker has none, and waits.
func updateSettings(ctx context.Context, member *workerport.Member, dir string, log *slog.Logger) error {
	path := filepath.Join(dir, workerSettingsFile)
	firstTry, cancel := context.WithTimeout(ctx, settingsTimeout)
	defer cancel()
	settings, err := member.Settings(firstTry)
	if err != nil {
		if _, statErr := os.Stat(path); statErr == nil {
			return nil // the log of the worker tells why the node does not answer
		}
		if settings, err = member.AwaitSettings(ctx, log); err != nil {
			return fmt.Errorf("get the network's settings: %w", err)
		}
	}
	return atomicfile.Replace(path, settings, 0o644)
}
