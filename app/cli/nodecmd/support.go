package nodecmd

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/nodeapi"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/bundle"
)

const supportText = `Writes a new zip file to attach to a bug report. This takes about ten seconds. The file
contains the node's status, and each process's version, settings, metrics, profiles and recent log. For a
stopped node, it contains the end of the log. If FILE is -, the zip is written to standard output.

It contains no keys, passwords or tokens, but it does list your identities, coinbases, machines and peers.`

// toStdout is the name of the standard output.
const toStdout = "-"

func supportBundle(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{Use: "support-bundle FILE", Short: "collect diagnostics for a bug report", Long: supportText}
	node := nodeapi.ClientFor(ui, c)
	c.Flags().BoolVar(&node.AsJSON, "json", false, "print the result as JSON")
	return command.WithArgs(c, 1, 1, func(ctx context.Context, args []string) error {
		file := args[0]
		if nodeapi.IsKubectl(ctx) && file != toStdout {
			return command.Usagef("the file must directly follow node support-bundle, and be the last argument")
		}
		b := bundle.New()
		if err := collect(ctx, node, b); err != nil {
			return err
		}
		ui.Warn(b.Missing())
		content, err := b.Finish("missing.txt")
		if err != nil {
			return err
		}
		return writeBundle(node, file, content)
	})
}

func writeBundle(node *nodeapi.Client, file string, content []byte) error {
	if file == toStdout {
		_, err := node.Stdout.Write(content)
		return err
	}
	if err := atomicfile.Create(file, content, 0o600); err != nil {
		return err
	}
	if node.AsJSON {
		return node.PrintJSON(terminal.Object{"file": file})
	}
	fmt.Fprintf(node.Stdout, "wrote %s\n", file)
	return nil
}
