package cli

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/configcmd"
	"github.com/smeshery/smeshery/app/cli/farmcmd"
	"github.com/smeshery/smeshery/app/cli/identitycmd"
	"github.com/smeshery/smeshery/app/cli/migratecmd"
	"github.com/smeshery/smeshery/app/cli/networkcmd"
	"github.com/smeshery/smeshery/app/cli/nodecmd"
	"github.com/smeshery/smeshery/app/cli/plancmd"
	"github.com/smeshery/smeshery/app/cli/postcmd"
	"github.com/smeshery/smeshery/app/cli/replaycmd"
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
	networks  = "Networks:"
	accounts  = "Identities, coins and PoST data:"
	operation = "Operation:"
)

const rootText = `Smeshery runs Spacemesh identities.

It also accepts the command lines of go-spacemesh: flags that include --config or --preset, without a command, are
passed to smeshery run.`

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
		{
			networks, []*cobra.Command{
				runcmd.Standalone(ui), runcmd.New(ui), networkcmd.New(ui), testnetcmd.New(ui), replaycmd.New(ui),
			},
		},
		{
			accounts, []*cobra.Command{
				walletcmd.New(ui), identitycmd.New(ui), farmcmd.Disk(ui), farmcmd.Worker(ui),
				postcmd.New(ui, run), postcmd.Postcli(ui, run), postcmd.Service(ui),
				servercmd.K2pow(ui), runcmd.StorageWorker(ui), servercmd.GPUWorker(ui), servercmd.Certifier(ui),
			},
		},
		{
			operation, []*cobra.Command{
				nodecmd.New(ui), plancmd.New(ui), configcmd.New(ui), snapshotcmd.New(ui), migratecmd.New(ui),
				servercmd.NATSAccounts(ui), servercmd.NATSServer(ui), waitcmd.New(ui), versionCommand(ui),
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
	command.AddOutputFlags(ui, root)
	return root
}
