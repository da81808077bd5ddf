package main

import (
	"bytes"
	"io/fs"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli"
)

func commands(p *page, _ fs.FS) error {
	// Defaults must be the same on every machine.
	for name, value := range map[string]string{"HOME": "$HOME", "XDG_DATA_HOME": ""} {
		defer os.Setenv(name, os.Getenv(name))
		if err := os.Setenv(name, value); err != nil {
			return err
		}
	}
	var help bytes.Buffer
	root := cli.Commands(&help)
	for _, g := range root.Groups() {
		p.table(strings.TrimSuffix(g.Title, ":"), "purpose")
		for _, c := range root.Commands() {
			if c.GroupID == g.ID && c.IsAvailableCommand() {
				p.row("["+code(c.Name())+"](#smeshery-"+c.Name()+")", prose(c.Short))
			}
		}
	}
	return describeCommands(p, root, "##", &help)
}

// describeCommands writes the help of all commands below parent, which they print to help.
func describeCommands(p *page, parent *cobra.Command, heading string, help *bytes.Buffer) error {
	for _, c := range parent.Commands() {
		if !c.IsAvailableCommand() {
			continue
		}
		if f := c.Flag("threads"); f != nil && f.DefValue != "0" {
			f.DefValue = "$CPU3/4" // instead of the cores of this machine
		}
		help.Reset()
		if err := c.Help(); err != nil {
			return err
		}
		p.paragraph("%s %s\n\n```text\n%s\n```", heading, c.CommandPath(), bytes.TrimSpace(help.Bytes()))
		if err := describeCommands(p, c, heading+"#", help); err != nil {
			return err
		}
	}
	return nil
}
