package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/pkg/network"
)

const configText = `Reads the configuration as a node does: the defaults of --preset (-p; mainnet without
it), overridden by the file of --config (-c), then by variables such as
SMESHERY_MAIN_LAYER_DURATION, then by flags. The network of an existing data
directory applies too. If nothing names a node or a network, that is the only one in the usual places.`

func configCommand(e *env) *cobra.Command {
	c := e.parent("config", "check and print the configuration of a node", configText)
	var asJSON *bool
	diff := func(e *env, cfg *config.Config) error { return configDiff(e, cfg, *asJSON) }
	for _, s := range []struct {
		name, summary string
		run           func(*env, *config.Config) error
	}{
		{"check", "report all invalid settings; the exit code is 2 then", configCheck},
		{"print", "print the settings with which a node runs, as a configuration file", configPrint},
		{"diff", "print the settings that differ from the preset, or from mainnet", diff},
	} {
		run := func(_ context.Context, cfg *config.Config) error {
			cfg, err := asStarted(cfg)
			if err != nil {
				return err
			}
			return s.run(e, cfg)
		}
		sub := e.configured(s.name, s.summary, sentence(s.summary)+"\n\n"+configText, network.MainnetName,
			findNode, run)
		c.AddCommand(sub)
		if s.name == "diff" {
			asJSON = jsonFlag(sub.Flags())
		}
	}
	return c
}

// asStarted applies the data directory to a configuration, if a start would.
func asStarted(cfg *config.Config) (*config.Config, error) {
	if standalone := cfg.Main.Standalone && len(cfg.Smeshery.Targets) == 0; !standalone && !wholeNode(cfg) {
		return cfg, nil
	}
	resumed, err := datadir.Resume(cfg, time.Now())
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) { // Check reports the latter
		return cfg, nil
	}
	return resumed, err
}

func configCheck(e *env, cfg *config.Config) error {
	for _, n := range cfg.Notes() {
		fmt.Fprintf(e.stderr, "note: %s\n", n)
	}
	if err := cfg.CheckInherited(); err != nil && wholeNode(cfg) {
		return err
	}
	noteBootstrap(e, cfg)
	if err := node.Check(cfg); err != nil {
		return err
	}
	fmt.Fprintln(e.stdout, "the configuration is valid")
	return nil
}

func configPrint(e *env, cfg *config.Config) error {
	file, err := cfg.Export()
	if err != nil {
		return err
	}
	_, err = e.stdout.Write(file)
	return err
}

func configDiff(e *env, cfg *config.Config, asJSON bool) error {
	changes, err := cfg.Changes()
	if err != nil {
		return err
	}
	if asJSON {
		all := make(object)
		for _, c := range changes {
			all[c.Path] = object{"default": json.RawMessage(c.Default), "value": json.RawMessage(c.Value)}
		}
		return printJSON(e, all)
	}
	table := e.table()
	for _, c := range changes {
		fmt.Fprintf(table, "%s\t%s\t→ %s\n", c.Path, c.Default, c.Value)
	}
	return table.Flush()
}
