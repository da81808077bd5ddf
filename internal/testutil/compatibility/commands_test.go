//go:build history

package compatibility

import (
	"io"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/cli"
)

var (
	commandHeading = regexp.MustCompile(`^#+ smeshery (.+)\n`)
	// The name of a flag's value follows after one space, and its description after several.
	flagLine = regexp.MustCompile(`^  (?:-(\w),|   ) --([\w-]+)( \S)?`)
)

func (s surface) addCommand(command string) { s.offer("command "+command, command) }

func (s surface) addFlag(command, name, shorthand string, hasValue bool) {
	names := []string{command + " --" + name}
	if hasValue {
		s.offer("flag --"+name+" VALUE of "+command, names...)
	} else {
		s.offer("flag --"+name+" of "+command, names...)
	}
	if shorthand != "" {
		s.offer("flag -"+shorthand+" for --"+name+" of "+command, append(names, command+" -"+shorthand)...)
	}
}

// documentedCommands reads the reference of the commands. It leaves out the flags of a command that is gone now, which
// is one break.
func documentedCommands(reference string, now surface) surface {
	s := newSurface()
	command, inFlags := "", false
	for line := range strings.Lines(reference) {
		heading, flag := commandHeading.FindStringSubmatch(line), flagLine.FindStringSubmatch(line)
		switch {
		case heading != nil:
			command, inFlags = heading[1], false
			s.addCommand(command)
		case strings.HasSuffix(strings.ToLower(line), "flags:\n"):
			inFlags = now.has("command " + command)
		case flag != nil && inFlags:
			s.addFlag(command, flag[2], flag[1], flag[3] != "")
		}
	}
	return s
}

// addCommands adds the commands below a parent. Hidden commands and flags still work, so they count.
func (s surface) addCommands(parent *cobra.Command, prefix string) {
	for _, c := range parent.Commands() {
		for _, name := range append([]string{c.Name()}, c.Aliases...) {
			command := prefix + name
			s.addCommand(command)
			add := func(f *pflag.Flag) { s.addFlag(command, f.Name, f.Shorthand, f.NoOptDefVal == "") }
			c.LocalFlags().VisitAll(add)
			c.InheritedFlags().VisitAll(add)
			s.addCommands(c, command+" ")
		}
	}
}

func TestCommands_StillExist(t *testing.T) {
	now := newSurface()
	now.addCommands(cli.Commands(io.Discard), "")
	before := documentedCommands(read(t, released(t), "docs/reference/commands.md"), now)
	require.True(t, before.has("flag -d for --data-dir of status"), "the reference has another layout")
	requireCompatible(t, before, now)
}

func TestCommands_FindsWhatBreaks(t *testing.T) {
	root, drain := new(cobra.Command), &cobra.Command{Use: "empty", Aliases: []string{"drain"}, Hidden: true}
	root.AddCommand(drain)
	drain.Flags().Bool("yes", false, "")
	drain.Flags().String("force", "", "")
	drain.Flags().String("to", "", "")
	now := newSurface()
	now.addCommands(root, "")
	before := documentedCommands(`## smeshery drain
Flags:
      --force        do it
      --limit N      how many
      --to disk      where
  -y, --yes          ask nothing
## smeshery fill
Flags:
      --from disk    whence
`, now)
	require.Equal(t, []string{
		"gone: command fill", "gone: flag --force of drain", "gone: flag --limit VALUE of drain",
		"gone: flag -y for --yes of drain",
	}, unannounced(now.breaks(before), nil))
}
