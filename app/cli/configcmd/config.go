package configcmd

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/nodeconfig"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/pkg/network"
)

const configText = `Loads the configuration the same way as a node. Each source overrides the previous one: the
defaults of --preset (-p; mainnet if unset), the --network and --config (-c) files, environment variables such
as SMESHERY_MAIN_LAYER_DURATION, and flags. An existing data directory also supplies its network. If you specify
neither a node nor a network, the command uses the only node in the default locations.`

// New returns the command config.
func New(ui *terminal.UI) *cobra.Command {
	c := command.Parent(ui, "config", "check and print settings, and create credentials", configText)
	var asJSON, allowMissingFiles *bool
	check := func(ui *terminal.UI, cfg *config.Config) error {
		cfg.AllowMissingFiles = *allowMissingFiles
		return configCheck(ui, cfg)
	}
	diff := func(ui *terminal.UI, cfg *config.Config) error { return configDiff(ui, cfg, *asJSON) }
	for _, s := range []struct {
		name, summary string
		run           func(*terminal.UI, *config.Config) error
	}{
		{"check", "report all invalid settings, and exit with 2 if there are any", check},
		{"print", "print the effective settings as a config file", configPrint},
		{"diff", "print the settings that differ from the preset, or from mainnet", diff},
	} {
		run := func(_ context.Context, cfg *config.Config) error {
			cfg, err := nodeconfig.AsStarted(cfg)
			if err != nil {
				return err
			}
			return s.run(ui, cfg)
		}
		sub := nodeconfig.Command(ui, s.name, s.summary, command.Sentence(s.summary)+"\n\n"+configText,
			network.MainnetName,
			nodeconfig.Find, run)
		c.AddCommand(sub)
		switch s.name {
		case "check":
			allowMissingFiles = sub.Flags().Bool("allow-missing-files", false,
				"accept certificates and other files that do not exist here, to check settings for another machine")
		case "diff":
			asJSON = command.JSONFlag(sub.Flags())
		}
	}
	return c
}

func configCheck(ui *terminal.UI, cfg *config.Config) error {
	for _, n := range cfg.Notes() {
		fmt.Fprintf(ui.Stderr, "note: %s\n", n)
	}
	if err := cfg.CheckInherited(); err != nil && nodeconfig.IsWholeNode(cfg) {
		return err
	}
	if err := node.Check(cfg); err != nil {
		return err
	}
	fmt.Fprintln(ui.Stdout, "the configuration is valid")
	return nil
}

func configPrint(ui *terminal.UI, cfg *config.Config) error {
	file, err := cfg.Export()
	if err != nil {
		return err
	}
	_, err = ui.Stdout.Write(file)
	return err
}

func configDiff(ui *terminal.UI, cfg *config.Config, asJSON bool) error {
	changes, err := cfg.Changes()
	if err != nil {
		return err
	}
	if asJSON {
		all := make(terminal.Object)
		for _, c := range changes {
			all[c.Path] = terminal.Object{"default": json.RawMessage(c.Default), "value": json.RawMessage(c.Value)}
		}
		return ui.PrintJSON(all)
	}
	table := ui.Table()
	for _, c := range changes {
		fmt.Fprintf(table, "%s\t%s\t→ %s\n", c.Path, c.Default, c.Value)
	}
	return table.Flush()
}
