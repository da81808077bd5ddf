package servercmd

import (
	"context"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/platform/bus"
)

// NATSServer returns the command run nats-server.
func NATSServer(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "nats-server FILE", Short: "run the built-in NATS server",
		Long: "Runs the built-in NATS server with a nats-server config file. Changes to that file, " +
			"the certificates or the keys take effect within a second.",
	}
	var server bus.Program
	c.Flags().StringArrayVar(&server.Keys, "keys", nil,
		"`directory` with the service keys, replacing the accounts in FILE; repeat it to accept both old and new keys")
	return command.WithArgs(c, 1, 1, func(ctx context.Context, args []string) error {
		signal.Ignore(syscall.SIGHUP) // people send it to reload a NATS server, and it would end this one
		server.File = args[0]
		return server.Run(ctx)
	})
}
