package cli

import (
	"io"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

func TestHelp_HasEveryFlagWithAnEffect(t *testing.T) {
	var out strings.Builder
	require.Zero(t, run(t.Context(), &terminal.UI{Stdout: &out, Stderr: &out}, []string{"run", "--help-all"}))
	for _, s := range config.Table() {
		if name, _, _ := s.Names(); name != "" {
			listed := regexp.MustCompile(`(?m)^ +(-\w, )?--` + name + `\s`).MatchString(out.String())
			require.Equal(t, s.Kind != config.Unused, listed, name)
		}
	}
	require.Regexp(t, `\(default\s+/ip4/0.0.0.0/tcp/7513\)`, out.String())
	requireWidth(t, out.String(), 80)
}

func requireWidth(t *testing.T, text string, width int) {
	t.Helper()
	for line := range strings.SplitSeq(text, "\n") {
		require.LessOrEqual(t, utf8.RuneCountInString(line), width, line)
	}
}

func eachCommand(t *testing.T, c *cobra.Command, check func(*testing.T, *cobra.Command)) {
	t.Run(c.CommandPath(), func(t *testing.T) { check(t, c) })
	for _, sub := range c.Commands() {
		eachCommand(t, sub, check)
	}
}

func TestHelp_EveryPageFitsAndHasValidExamples(t *testing.T) {
	needs.Time(t)
	t.Setenv("HOME", "/home/ada") // defaults have it
	t.Setenv("XDG_DATA_HOME", "")
	commandLine := regexp.MustCompile(`(?m)^ *(?:sudo .*?)?smeshery ([^\n>|]*)`)
	substitution := regexp.MustCompile(`\\\n|\$\(.*\)`)
	eachCommand(t, Commands(io.Discard), func(t *testing.T, c *cobra.Command) {
		page := commandsOf(t)(exitOK, append(strings.Fields(c.CommandPath())[1:], "--help")...)
		requireWidth(t, page, 80)
		require.Contains(t, page, examplesOf(c))
		lines := commandLine.FindAllStringSubmatch(substitution.ReplaceAllString(examplesOf(c), ""), -1)
		require.NotEmpty(t, lines, "add an example to examples.txt")
		for _, line := range lines {
			root := Commands(io.Discard)
			found, args, err := root.Find(withTwoDashes(root, strings.Fields(line[1])))
			require.NoError(t, err, line[0])
			require.NoError(t, found.ParseFlags(args), line[0])
			require.NoError(t, found.ValidateArgs(found.Flags().Args()), line[0])
			require.False(t, found.HasSubCommands() && found.Flags().NArg() > 0, "unknown command: %s", line[0])
		}
	})
	require.Less(t, strings.Count(commandsOf(t)(exitOK, "run", "--help"), "\n"), 60)
}

func TestHelp_HasAtMost16CommandsAtTheTop(t *testing.T) {
	var visible []string
	for _, c := range Commands(io.Discard).Commands() {
		require.False(t, c.Hidden, c.Name())
		if c.IsAvailableCommand() {
			visible = append(visible, c.Name())
		}
	}
	require.LessOrEqual(t, len(visible), 16, visible)
	require.Subset(t, visible, []string{"status", "peers"})
	page := commandsOf(t)(exitOK, "--help")
	for _, name := range visible {
		require.Regexp(t, `(?m)^  `+name+`  `, page)
	}
}

// Such a pair is one typing mistake apart, and one of them may change what the other only shows.
func TestNames_OfSiblingsDifferInMoreThanAPlural(t *testing.T) {
	eachCommand(t, Commands(io.Discard), func(t *testing.T, c *cobra.Command) {
		for _, sub := range c.Commands() {
			require.False(t, isCommand(c, sub.Name()+"s"), sub.Name())
		}
	})
}

func TestFlags_HaveTheSameLettersEverywhere(t *testing.T) {
	eachCommand(t, Commands(io.Discard), func(t *testing.T, c *cobra.Command) {
		for name, letter := range map[string]string{"data-dir": "d", "config": "c", "output": "o"} {
			if f := c.Flag(name); f != nil {
				require.Equal(t, letter, f.Shorthand, name)
			}
		}
	})
}
