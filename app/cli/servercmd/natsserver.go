package servercmd

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/platform/bus"
)

// NATSServer returns the command run nats-server.
func NATSServer(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "nats-server FILE", Short: "run the built-in NATS server",
		Long: "Runs the NATS server that is part of this program, with a configuration file of nats-server.",
	}
	return command.WithArgs(c, 1, 1, func(ctx context.Context, args []string) error {
		return bus.RunServer(ctx, args[0])
	})
}
