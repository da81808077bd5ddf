package testnetcmd

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/testnet"
)

func testnetAttach(ui *terminal.UI, dir *string) *cobra.Command {
	c := &cobra.Command{Use: "attach CONFIG --node NAME=HOST:PORT...", Short: "observe nodes that run elsewhere",
		Long: `Serves the commands status and compare for nodes of the network of a config.json, such as those
in Kubernetes. It starts no nodes. Their public APIs must include the service smeshery_status.`}
	nodes := c.Flags().StringSlice("node", nil, "a node and its public API, as `NAME=HOST:PORT`; repeatable")
	prometheus := c.Flags().String("prometheus", "",
		"`URL` of a Prometheus for memory and CPU; its label network must be a node's NAME")
	return command.WithArgs(c, 1, 1, func(ctx context.Context, args []string) error {
		if len(*nodes) == 0 {
			return command.Usagef("expected --node for each node")
		}
		n, err := testnet.Attach(*dir, args[0], *prometheus, *nodes)
		if err != nil {
			return err
		}
		return n.Serve(ctx)
	})
}
