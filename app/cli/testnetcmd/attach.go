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
		Long: `Makes the status and compare commands work with nodes that run elsewhere, such as in Kubernetes,
on the network defined by a config.json. It does not start any nodes. Their public APIs must include the
smeshery_status service.`}
	nodes := c.Flags().StringSlice("node", nil, "a node and its public API, as `NAME=HOST:PORT`; repeatable")
	prometheus := c.Flags().String("prometheus", "",
		"Prometheus `URL` for memory and CPU usage; its network label must match a node's NAME")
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
