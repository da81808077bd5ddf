package cli

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/completion"
	"github.com/smeshery/smeshery/app/cli/configcmd"
	"github.com/smeshery/smeshery/app/cli/farmcmd"
	"github.com/smeshery/smeshery/app/cli/identitycmd"
	"github.com/smeshery/smeshery/app/cli/migratecmd"
	"github.com/smeshery/smeshery/app/cli/networkcmd"
	"github.com/smeshery/smeshery/app/cli/nodecmd"
	"github.com/smeshery/smeshery/app/cli/plancmd"
	"github.com/smeshery/smeshery/app/cli/postcmd"
	"github.com/smeshery/smeshery/app/cli/replaycmd"
	"github.com/smeshery/smeshery/app/cli/rewardcmd"
	"github.com/smeshery/smeshery/app/cli/runcmd"
	"github.com/smeshery/smeshery/app/cli/servercmd"
	"github.com/smeshery/smeshery/app/cli/snapshotcmd"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/cli/testnetcmd"
	"github.com/smeshery/smeshery/app/cli/waitcmd"
	"github.com/smeshery/smeshery/app/cli/walletcmd"
)

// Groups of commands in the help.
const (
	running   = "Running a node or a network:"
	observing = "Managing a node:"
	farming   = "Identities, disks and coins:"
	other     = "Other commands:"
)

const rootText = `Smeshery runs Spacemesh identities.

It also accepts go-spacemesh command lines: if there is no command and the flags include --config or --preset,
they are passed to smeshery run.`

// Commands returns the tree of all commands, for the reference. They print to out.
func Commands(out io.Writer) *cobra.Command {
	return rootCommand(&terminal.UI{Stdout: out, Stderr: out})
}

func rootCommand(ui *terminal.UI) *cobra.Command {
	root := command.Parent(ui, "smeshery", "", rootText)
	root.SetOut(ui.Stdout)
	root.SetErr(ui.Stderr)
	root.SetHelpFunc(func(c *cobra.Command, _ []string) { fmt.Fprint(c.OutOrStdout(), helpPage(c)) })
	root.Version = versionText()
	root.SetVersionTemplate("{{.Version}}")
	root.Flags().Bool("version", false, "print the version")
	root.SetFlagErrorFunc(func(_ *cobra.Command, err error) error { return command.Usage(err) })
	root.SilenceErrors = true
	root.SilenceUsage = true
	for _, g := range []struct {
		title    string
		commands []*cobra.Command
	}{
		{running, []*cobra.Command{runCommand(ui), runcmd.Standalone(ui), testnetcmd.New(ui), networkCommand(ui)}},
		{observing, []*cobra.Command{nodecmd.Status(ui), nodecmd.Peers(ui), nodeCommand(ui), configCommand(ui)}},
		{
			farming, []*cobra.Command{
				identitycmd.New(ui), diskCommand(ui), farmcmd.Worker(ui), postcmd.New(ui, run), rewardcmd.New(ui),
				walletcmd.New(ui),
			},
		},
		{other, []*cobra.Command{versionCommand(ui)}},
	} {
		root.AddGroup(&cobra.Group{ID: g.title, Title: g.title})
		for _, c := range g.commands {
			c.GroupID = g.title
			root.AddCommand(c)
		}
	}
	root.SetCompletionCommandGroupID(other)
	root.SetHelpCommandGroupID(other)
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
	command.AddOutputFlags(ui, root)
	completion.Add(root)
	return root
}

// withSubcommands adds the commands of other packages to a noun, because no group of commands imports another.
func withSubcommands(noun *cobra.Command, commands ...*cobra.Command) *cobra.Command {
	noun.AddCommand(commands...)
	return noun
}

func runCommand(ui *terminal.UI) *cobra.Command {
	return withSubcommands(runcmd.New(ui), runcmd.StorageWorker(ui), runcmd.GPUWorker(ui), runcmd.K2PowWorker(ui),
		postcmd.Service(ui), servercmd.K2pow(ui), servercmd.Certifier(ui), servercmd.NATSServer(ui))
}

func networkCommand(ui *terminal.UI) *cobra.Command {
	return withSubcommands(networkcmd.New(ui), replaycmd.New(ui))
}

func nodeCommand(ui *terminal.UI) *cobra.Command {
	return withSubcommands(nodecmd.New(ui), migratecmd.New(ui), snapshotcmd.New(ui), waitcmd.New(ui))
}

func configCommand(ui *terminal.UI) *cobra.Command {
	return withSubcommands(configcmd.New(ui), servercmd.Generate(ui))
}

func diskCommand(ui *terminal.UI) *cobra.Command {
	return withSubcommands(farmcmd.Disk(ui), plancmd.New(ui))
}
