package command

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/terminal"
)

// onlySubcommands is the annotation of a Parent.
const onlySubcommands = "only-subcommands"

// Parent returns a command that only has subcommands.
func Parent(ui *terminal.UI, name, summary, text string, commands ...*cobra.Command) *cobra.Command {
	c := &cobra.Command{
		Use: name, Short: summary, Long: text, DisableFlagsInUseLine: true,
		Args: cobra.ArbitraryArgs, SuggestionsMinimumDistance: 2,
		Annotations: map[string]string{onlySubcommands: "true"},
	}
	c.AddCommand(commands...)
	c.InitDefaultHelpFlag()
	c.RunE = func(c *cobra.Command, args []string) error {
		switch {
		case len(args) > 0 && args[0] != "help":
			return Unknown(c, args[0])
		case !c.HasParent() && len(args) == 0: // a usage error
			c.SetOut(ui.Stderr)
			return cmp.Or[error](c.Help(), ExitCode(ExitError))
		}
		return c.Help()
	}
	return c
}

// IsParent reports whether a command only has subcommands, and does nothing itself.
func IsParent(c *cobra.Command) bool { return c.Annotations[onlySubcommands] != "" }

// Unknown returns the error for a word that is no subcommand of parent.
func Unknown(parent *cobra.Command, word string) error {
	if near := parent.SuggestionsFor(word); len(near) > 0 {
		return Usagef("unknown command %q; did you mean %s?", word, strings.Join(near, " or "))
	}
	return Usagef("unknown command %q", word)
}

// WithRun sets the function of a command that has only flags.
func WithRun(c *cobra.Command, run func(context.Context) error) *cobra.Command {
	return WithArgs(c, 0, 0, func(ctx context.Context, _ []string) error { return run(ctx) })
}

// Many is no limit for the number of arguments.
const Many = math.MaxInt

// WithArgs is WithRun for a command with arguments beside its flags.
func WithArgs(c *cobra.Command, least, most int, run func(context.Context, []string) error) *cobra.Command {
	c.Args = func(_ *cobra.Command, args []string) error {
		switch {
		case len(args) < least:
			return Usagef("missing argument, expected %s", c.Use)
		case len(args) > most:
			return Usagef("unexpected argument %q", args[most])
		case slices.Contains(args, ""): // an unset variable must not select the whole node
			return Usagef("an argument is empty, expected %s", c.Use)
		}
		return nil
	}
	c.RunE = func(c *cobra.Command, args []string) error { return run(c.Context(), args) }
	return c
}

// Complete sets the values that shells complete for a flag.
func Complete(c *cobra.Command, flag string, values []string) {
	if err := c.RegisterFlagCompletionFunc(flag,
		cobra.FixedCompletions(values, cobra.ShellCompDirectiveNoFileComp)); err != nil {
		panic(err) // unknown flag
	}
}

// Sentence turns the summary of a command into a sentence.
func Sentence(summary string) string {
	text := summary + "."
	return strings.ToUpper(text[:1]) + text[1:]
}
