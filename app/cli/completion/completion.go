package completion

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/nodeapi"
)

// timeout is how long a shell may wait for a node.
const timeout = time.Second

// source returns names. It may leave out the names that do not begin with prefix.
type source func(ctx context.Context, node *nodeapi.Client, prefix string) []string

// byPlaceholder has the sources for the words of a usage.
var byPlaceholder = map[string][]source{
	"IDENTITY": {identities},
	"DISK":     {disks},
	"WORKER":   {workers},
	"PLACE":    {workers, disks},
	"SCHEDULE": {schedules},
}

// flagPlaceholders says what the values of flags are, by the noun of their commands.
var flagPlaceholders = map[string]map[string]string{
	"identity": {"placement": "PLACE", "disk": "PLACE", "schedule": "SCHEDULE"},
	"disk":     {"to": "PLACE", "with": "DISK", "schedule": "SCHEDULE"},
	"worker":   {"to": "PLACE"},
}

// Add lets shells complete the arguments and the flags of all commands below root.
func Add(root *cobra.Command) {
	for _, noun := range root.Commands() {
		for _, verb := range noun.Commands() {
			addToArguments(verb)
			addToFlags(verb, flagPlaceholders[noun.Name()])
		}
	}
}

func addToArguments(c *cobra.Command) {
	if c.ValidArgsFunction != nil {
		return
	}
	c.ValidArgsFunction = func(c *cobra.Command, args []string, prefix string) ([]string, cobra.ShellCompDirective) {
		var sources []source
		for _, placeholder := range placeholdersAt(c.Use, len(args)) {
			sources = append(sources, byPlaceholder[placeholder]...)
		}
		if len(sources) == 0 {
			return nil, cobra.ShellCompDirectiveDefault
		}
		return names(c, sources, prefix), cobra.ShellCompDirectiveNoFileComp
	}
}

func addToFlags(c *cobra.Command, placeholders map[string]string) {
	if c.Flags().Lookup("api") == nil { // the flags of a command without a node have other meanings
		return
	}
	for flag, placeholder := range placeholders {
		complete := func(c *cobra.Command, _ []string, prefix string) ([]string, cobra.ShellCompDirective) {
			return names(c, byPlaceholder[placeholder], prefix), cobra.ShellCompDirectiveNoFileComp
		}
		_ = c.RegisterFlagCompletionFunc(flag, complete) // it fails if the command has no such flag
	}
}

// placeholdersAt returns what the argument at a position can be. An ellipsis repeats the word before it, so any later
// argument can be that word, or a word after the ellipsis.
func placeholdersAt(usage string, position int) []string {
	words := strings.Fields(strings.NewReplacer("[", "", "]", "").Replace(usage))[1:]
	ellipsis := slices.Index(words, "…")
	switch {
	case ellipsis > 0 && position >= ellipsis:
		return words[ellipsis-1:]
	case position < len(words):
		return words[position : position+1]
	default:
		return nil
	}
}

func names(c *cobra.Command, sources []source, prefix string) (found []string) {
	node, ok := nodeapi.ClientOf(c.Flags())
	if !ok {
		return nil
	}
	ctx, cancel := context.WithTimeout(c.Context(), timeout)
	defer cancel()
	for _, read := range sources {
		found = append(found, read(ctx, node, prefix)...)
	}
	found = slices.DeleteFunc(found, func(name string) bool { return name == "" || !strings.HasPrefix(name, prefix) })
	slices.Sort(found)
	return slices.Compact(found)
}
