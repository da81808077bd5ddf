package testnetcmd

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/liveview"
	"github.com/smeshery/smeshery/app/cli/nodeconfig"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/testnet"
)

const testnetText = `Runs a network of several full nodes on this machine, connected as they would be over the
internet, and shows them side by side. Their keys, databases, ports and logs are kept in the data directory; run
the same command again to resume. Ctrl-C stops all nodes.`

// maxNodes is more than a machine can run.
const maxNodes = 50

// New returns the command testnet.
func New(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "testnet [flags]", Short: "run a network of several nodes", Long: testnetText, DisableFlagsInUseLine: true,
	}
	dir := c.PersistentFlags().StringP("data-dir", "d", config.DataDir("testnet"), "the network's `directory`")
	nodes := c.Flags().Int("nodes", 6, "`number` of nodes in a new network")
	identities := c.Flags().Int("identities", 1, "`number` of identities per node in a new network")
	preset := c.Flags().String("preset", "fastnet", "preset `name` for a new network")
	file := c.Flags().StringP("config", "c", "",
		"config `file` for all nodes; default is the settings from the last start")
	networkFile := c.Flags().String("network", "", nodeconfig.NetworkText)
	checkpoint := c.Flags().String("from-checkpoint", "",
		"restart the --network from this checkpoint or state.sql `file`, with new identities")
	nodeconfig.CompletePresets(c)
	c.AddCommand(
		testnetStatus(ui, dir), testnetCompare(ui, dir),
		testnetControl(dir, "start NODE...", "start stopped nodes"),
		testnetControl(dir, "stop [NODE...]", "gracefully stop nodes, or the whole network"),
		testnetControl(dir, "kill NODE...", "kill nodes, as a power cut would"),
		testnetControl(dir, "partition NODE...", "partition nodes from all others"),
		testnetControl(dir, "heal", "end a partition"),
		testnetAdd(ui, dir),
		testnetAttach(ui, dir),
	)
	return command.WithRun(c, func(ctx context.Context) error {
		switch {
		case *nodes < 2 || *nodes > maxNodes:
			return command.Usagef("--nodes: %d, expected 2 to %d", *nodes, maxNodes)
		case *identities < 1 || *identities > config.MaxIdentities:
			return command.Usagef("--identities: %d, expected 1 to %d", *identities, config.MaxIdentities)
		}
		o := testnet.Options{
			Preset: *preset, Nodes: *nodes, Identities: *identities, Network: *networkFile, Config: *file,
			Checkpoint: *checkpoint,
		}
		return command.Finished(ui, runTestnet(ctx, ui, *dir, o))
	})
}

// runTestnet runs a network and shows its nodes, until it is stopped.
func runTestnet(ctx context.Context, ui *terminal.UI, dir string, o testnet.Options) error {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	if _, err := testnet.StatusOf(ctx, dir); err == nil {
		return fmt.Errorf("a testnet is already running in %s; stop it with smeshery testnet stop", dir)
	}
	if _, _, err := config.Resolve(config.Input{Optional: true, Args: []string{"--preset", o.Preset}}); err != nil {
		return command.Usage(err)
	}
	plan, err := testnet.LoadPlan(ctx, dir, o)
	if err != nil {
		return err
	}
	program, err := os.Executable()
	if err != nil {
		return err
	}
	n, err := testnet.Start(ctx, dir, program, plan, func(format string, args ...any) {
		fmt.Fprintf(ui.Stderr, "smeshery testnet: "+format+"\n", args...)
	})
	if err != nil {
		return err
	}
	defer n.Stop()
	fmt.Fprintf(ui.Stdout, "network    %s, %d nodes, genesis %s\n",
		plan.Preset, len(plan.Nodes), terminal.Time(plan.Genesis))
	funds := "are funded"
	if plan.Restarted {
		funds = "receive the rewards; balances are from the checkpoint"
	}
	fmt.Fprintf(ui.Stdout, "directory  %s, with a wallet (no password) whose %d accounts %s\n",
		dir, len(plan.Accounts), funds)
	fmt.Fprintf(ui.Stdout, "config     %s, for other nodes to join\n", plan.PublicFile())
	fmt.Fprintf(ui.Stdout, "API        %s\n\n", plan.Nodes[0].Public)
	return n.Run(ctx, func(ctx context.Context) error {
		screen := liveview.ScreenOf(ui)
		view := func(ctx context.Context, size liveview.Size) []string { return liveView(n.Status(ctx), size) }
		return liveview.Repaint(ctx, screen, testnetInterval(screen), view)
	})
}

// testnetInterval is the time between two tables: longer where they are appended to a file.
func testnetInterval(s liveview.Screen) time.Duration {
	if s.Terminal < 0 {
		return 15 * time.Second
	}
	return time.Second
}

func testnetStatus(ui *terminal.UI, dir *string) *cobra.Command {
	c := &cobra.Command{Use: "status", Short: "show the nodes of a running network"}
	asJSON := command.JSONFlag(c.Flags())
	command.WithRun(c, func(ctx context.Context) error {
		all, err := testnet.StatusOf(ctx, *dir)
		if err != nil {
			return err
		}
		if *asJSON {
			return json.NewEncoder(ui.Stdout).Encode(all)
		}
		table := ui.Table()
		writeStatus(table, all)
		return table.Flush()
	})
	return liveview.Watchable(ui, c)
}

func testnetCompare(ui *terminal.UI, dir *string) *cobra.Command {
	c := &cobra.Command{Use: "compare", Short: "compare all layers across the running nodes",
		Long: `Compares the blocks, mesh hashes and state roots of all layers, and the ATXs of all epochs. Exits
with 1 if running nodes differ.`}
	asJSON := command.JSONFlag(c.Flags())
	return command.WithRun(c, func(ctx context.Context) error {
		found, err := testnet.ComparisonOf(ctx, *dir)
		if err != nil {
			return err
		}
		same := len(found.Differences) == 0
		if *asJSON {
			return command.Verdict(same, json.NewEncoder(ui.Stdout).Encode(found))
		}
		fmt.Fprint(ui.Stdout, found.Text())
		return command.Verdict(same, nil)
	})
}

func testnetAdd(ui *terminal.UI, dir *string) *cobra.Command {
	c := &cobra.Command{Use: "add", Short: "add a node, which syncs from genesis"}
	asJSON := command.JSONFlag(c.Flags())
	return command.WithRun(c, func(ctx context.Context) error {
		name, err := testnet.Control(ctx, *dir, "add", nil)
		if err != nil {
			return err
		}
		if *asJSON {
			return ui.PrintJSON(terminal.Object{"name": name})
		}
		fmt.Fprintln(ui.Stdout, name)
		return nil
	})
}

// testnetControl returns a command that names nodes if its usage does, each as an argument or
// separated by commas.
func testnetControl(dir *string, usage, summary string) *cobra.Command {
	verb, arguments, named := strings.Cut(usage, " ")
	cmd := &cobra.Command{Use: usage, Short: summary}
	return command.WithArgs(cmd, 0, command.Many, func(ctx context.Context, args []string) error {
		var nodes []string
		for _, a := range args {
			nodes = append(nodes, strings.Split(a, ",")...)
		}
		switch {
		case verb == "stop" && len(nodes) == 0:
			verb = "shutdown"
		case named && len(nodes) == 0:
			return command.Usagef("%s: expected %s, such as node-2", verb, arguments)
		case !named && len(nodes) > 0:
			return command.Usagef("%s: unexpected argument %q", verb, nodes[0])
		}
		_, err := testnet.Control(ctx, *dir, verb, nodes)
		return err
	})
}
