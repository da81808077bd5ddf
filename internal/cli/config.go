package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/internal/config"
)

const configText = `Reads the configuration as a node does: the defaults of --preset (-p; mainnet without
it), overridden by the file of --config (-c), then by variables such as
SMESHERY_MAIN_LAYER_DURATION, then by flags.`

func configCommand(e *env) *cobra.Command {
	c := e.parent("config", "check and print the configuration of a node", configText)
	for _, s := range []struct {
		name, summary string
		run           func(*env, *config.Config) (int, error)
	}{
		{"check", "report all invalid settings; the exit code is 2 then", configCheck},
		{"print", "print all settings, as a configuration file", configPrint},
		{"diff", "print the settings that differ from the preset, or from mainnet", configDiff},
	} {
		text := fmt.Sprintf("Usage: smeshery config %s [flags of go-spacemesh and of smeshery]\n\n%s\n", s.name, configText)
		c.AddCommand(e.configured(s.name, s.summary, text, "", func(_ context.Context, cfg *config.Config) (int, error) { return s.run(e, cfg) }))
	}
	return c
}

func configCheck(e *env, cfg *config.Config) (int, error) {
	for _, n := range cfg.Notes() {
		fmt.Fprintf(e.stderr, "note: %s\n", n)
	}
	for _, path := range cfg.Ignored() {
		fmt.Fprintf(e.stderr, "note: %s has no effect\n", path)
	}
	if err := checkStart(cfg); err != nil {
		return exitError, err
	}
	fmt.Fprintln(e.stdout, "the configuration is valid")
	return exitOK, nil
}

func configPrint(e *env, cfg *config.Config) (int, error) {
	enc := json.NewEncoder(e.stdout)
	enc.SetIndent("", "  ")
	enc.SetEscapeHTML(false)
	return exitOK, enc.Encode(cfg.Nested())
}

func configDiff(e *env, cfg *config.Config) (int, error) {
	name := cfg.Preset
	if !slices.Contains(config.Presets(), name) {
		name = "mainnet"
	}
	base, err := config.Preset(name)
	if err != nil {
		return exitError, err
	}
	table := tabwriter.NewWriter(e.stdout, 0, 0, 2, ' ', 0)
	for _, c := range cfg.Diff(base) {
		if c.Path == "preset" {
			continue
		}
		before, err := json.Marshal(c.Before)
		if err != nil {
			return exitError, err
		}
		after, err := json.Marshal(c.After)
		if err != nil {
			return exitError, err
		}
		fmt.Fprintf(table, "%s\t%s\t→ %s\n", c.Path, before, after)
	}
	return exitOK, table.Flush()
}
