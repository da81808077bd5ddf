package cli

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/internal/tools/testnet"
)

func testnetHelmValues(e *env, dir *string) *cobra.Command {
	c := &cobra.Command{Use: "helm-values", Short: "plan a network for Kubernetes",
		Long: `Writes the plan and the wallet of a new network to the data directory, and for each node a
directory with its values for the Helm chart. deploy/kind installs them.`}
	nodes := c.Flags().Int("nodes", 6, "`number` of nodes")
	return e.withRun(c, func(_ context.Context, args []string) (int, error) {
		if err := noArguments(args); err != nil {
			return exitError, err
		}
		if *nodes < 2 || *nodes > maxNodes {
			return exitError, usagef("--nodes: %d, expected 2 to %d", *nodes, maxNodes)
		}
		return exitOK, testnet.WriteCluster(*dir, *nodes)
	})
}

func testnetAttach(e *env, dir *string) *cobra.Command {
	c := &cobra.Command{Use: "attach PLAN", Short: "observe a network in Kubernetes",
		Long: `Serves bootstrap documents for the network of a plan.json of helm-values, and the commands status
and compare. It starts no nodes.`}
	return e.withRun(c, func(ctx context.Context, args []string) (int, error) {
		if len(args) != 1 {
			return exitError, usagef("expected one argument: the network's plan.json")
		}
		n, err := testnet.Attach(*dir, args[0])
		if err != nil {
			return exitError, err
		}
		return exitOK, n.Serve(ctx)
	})
}
