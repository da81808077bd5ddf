package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// Groups of commands in the help.
const (
	networks  = "Networks:"
	accounts  = "Identities, coins and PoST data:"
	operation = "Operation:"
)

const rootText = `Smeshery runs Spacemesh identities.

It also accepts the command lines of go-spacemesh: flags that include --config or --preset, without a command, are
those of smeshery run.`

// Commands returns the tree of all commands, for the reference. They print to out.
func Commands(out io.Writer) *cobra.Command { return rootCommand(&env{stdout: out, stderr: out}) }

func rootCommand(e *env) *cobra.Command {
	root := e.parent("smeshery", "", rootText)
	root.SetOut(e.stdout)
	root.SetErr(e.stderr)
	root.SetHelpFunc(func(c *cobra.Command, _ []string) { fmt.Fprint(c.OutOrStdout(), helpPage(c)) })
	root.Version = versionText()
	root.SetVersionTemplate("{{.Version}}")
	root.Flags().Bool("version", false, "print the version")
	root.SetFlagErrorFunc(func(_ *cobra.Command, err error) error { return errUsage{err} })
	root.SilenceErrors = true
	root.SilenceUsage = true
	for _, g := range []struct {
		title    string
		commands []*cobra.Command
	}{
		{
			networks, []*cobra.Command{
				standaloneCommand(e), runCommand(e), networkCommand(e), testnetCommand(e), replayCommand(e),
			},
		},
		{
			accounts, []*cobra.Command{
				walletCommand(e), identityCommand(e), postCommand(e), postcliCommand(e), postServiceCommand(e),
				k2powCommand(e), storageWorkerCommand(e), gpuWorkerCommand(e), certifierCommand(e),
			},
		},
		{
			operation, []*cobra.Command{
				nodeCommand(e), planCommand(e), configCommand(e), snapshotCommand(e), migrateCommand(e),
				natsAccountsCommand(e), natsServerCommand(e), waitCommand(e), versionCommand(e),
			},
		},
	} {
		root.AddGroup(&cobra.Group{ID: g.title, Title: g.title})
		for _, c := range g.commands {
			c.GroupID = g.title
			root.AddCommand(c)
		}
	}
	root.SetCompletionCommandGroupID(operation)
	root.SetHelpCommandGroupID(operation)
	root.InitDefaultCompletionCmd()
	root.InitDefaultHelpCmd()
	for _, c := range root.Commands() {
		switch c.Name() {
		case "completion":
			c.Short = "print the completion script for bash, zsh or fish"
		case "help":
			c.Short = "explain a command"
		}
	}
	e.addOutputFlags(root)
	return root
}

// parent returns a command that only has subcommands.
func (e *env) parent(name, summary, text string, commands ...*cobra.Command) *cobra.Command {
	c := &cobra.Command{
		Use: name, Short: summary, Long: text, DisableFlagsInUseLine: true,
		Args: cobra.ArbitraryArgs, SuggestionsMinimumDistance: 2,
	}
	c.AddCommand(commands...)
	c.InitDefaultHelpFlag()
	c.RunE = func(c *cobra.Command, args []string) error {
		switch {
		case len(args) > 0 && args[0] != "help":
			return unknownCommand(c, args[0])
		case !c.HasParent() && len(args) == 0: // a usage error
			c.SetOut(e.stderr)
			return cmp.Or[error](c.Help(), exitCode(exitError))
		}
		return c.Help()
	}
	return c
}

// unknownCommand returns the error for a word that is no subcommand of parent.
func unknownCommand(parent *cobra.Command, word string) error {
	if near := parent.SuggestionsFor(word); len(near) > 0 {
		return usagef("unknown command %q; did you mean %s?", word, strings.Join(near, " or "))
	}
	return usagef("unknown command %q", word)
}

// withRun sets the function of a command that has only flags.
func withRun(c *cobra.Command, run func(context.Context) error) *cobra.Command {
	return withArgs(c, 0, 0, func(ctx context.Context, _ []string) error { return run(ctx) })
}

// many is no limit for the number of arguments.
const many = math.MaxInt

// withArgs is withRun for a command with arguments beside its flags.
func withArgs(c *cobra.Command, least, most int, run func(context.Context, []string) error) *cobra.Command {
	c.Args = func(_ *cobra.Command, args []string) error {
		switch {
		case len(args) < least:
			return usagef("missing argument, expected %s", c.Use)
		case len(args) > most:
			return usagef("unexpected argument %q", args[most])
		case slices.Contains(args, ""): // an unset variable must not select the whole node
			return usagef("an argument is empty, expected %s", c.Use)
		}
		return nil
	}
	c.RunE = func(c *cobra.Command, args []string) error { return run(c.Context(), args) }
	return c
}
