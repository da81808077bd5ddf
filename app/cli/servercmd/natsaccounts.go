package servercmd

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/platform/bus"
)

// NATSAccounts returns the command nats-accounts.
func NATSAccounts(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "nats-accounts DIR", Short: "create the services' credentials for a NATS server",
		Long: "Creates missing keys of services in DIR, and prints the authorization block for the\n" +
			"configuration of a NATS server, with the permissions of each service. Services read\n" +
			"their keys with --nats-credentials DIR; each needs only its own file. Print the block\n" +
			"again after an upgrade: a release may use more subjects.",
	}
	return command.WithArgs(c, 1, 1, func(_ context.Context, args []string) error {
		keys, err := bus.ReadKeys(args[0])
		if err != nil {
			return err
		}
		if err := keys.Write(args[0]); err != nil {
			return err
		}
		block, err := keys.Authorization()
		if err != nil {
			return err
		}
		fmt.Fprint(ui.Stdout, block)
		return nil
	})
}
