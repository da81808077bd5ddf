package cli

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/internal/platform/bus"
)

func natsServerCommand(e *env) *cobra.Command {
	c := &cobra.Command{
		Use: "nats-server FILE", Short: "run the built-in NATS server",
		Long: "Runs the NATS server that is part of this program, with a configuration file of nats-server.",
	}
	return e.withRun(c, func(ctx context.Context, args []string) (int, error) {
		if len(args) != 1 {
			return exitError, usagef("expected one argument: the server's configuration file")
		}
		return exitOK, bus.RunServer(ctx, args[0])
	})
}
