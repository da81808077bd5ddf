package servercmd

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"encoding/json"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/platform/bus"
)

// Generate returns the command config generate.
func Generate(ui *terminal.UI) *cobra.Command {
	return command.Parent(ui, "generate", "create server credentials", "",
		certifierKey(ui), natsAccounts(ui))
}

func certifierKey(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{Use: "certifier-key", Short: "create a certifier key and print it as JSON"}
	command.JSONFlag(c.Flags()) // the key is always JSON
	return command.WithRun(c, func(context.Context) error {
		public, private, err := ed25519.GenerateKey(rand.Reader)
		if err != nil {
			return err
		}
		return json.NewEncoder(ui.Stdout).Encode(struct {
			Public []byte `json:"public_key"`
			Secret []byte `json:"secret_key"`
		}{public, private.Seed()})
	})
}

func natsAccounts(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "nats-accounts DIR [NEW_DIR]", Short: "create the services' NATS credentials",
		Long: "Creates any missing service keys in DIR, and prints the authorization block for the NATS server " +
			"config, with each service's permissions. Services read their keys from --nats-credentials DIR; " +
			"each needs only its own file. Print the block again after an upgrade, because a release may use new " +
			"subjects. To rotate keys, add NEW_DIR: the block then accepts the keys in both directories.",
	}
	asJSON := command.JSONFlag(c.Flags())
	return command.WithArgs(c, 1, 2, func(_ context.Context, args []string) error {
		block, err := authorize(args)
		if err != nil {
			return err
		}
		if *asJSON {
			return ui.PrintJSON(terminal.Object{"directory": args[0], "authorization": block})
		}
		fmt.Fprint(ui.Stdout, block)
		return nil
	})
}

// authorize creates the missing keys in directories, and returns the authorization block for all their keys.
func authorize(dirs []string) (string, error) {
	var sets []bus.Keys
	for _, dir := range dirs {
		keys, err := bus.ReadKeys(dir)
		if err != nil {
			return "", err
		}
		if err := keys.Write(dir); err != nil {
			return "", err
		}
		sets = append(sets, keys)
	}
	return sets[0].Authorization(sets[1:]...)
}
