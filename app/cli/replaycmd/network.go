package replaycmd

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/smeshery/smeshery/app/cli/nodeconfig"
	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/history/historyfile"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/internal/platform/textfile"
	"github.com/smeshery/smeshery/pkg/network"
)

// network returns the parameters of a state.sql's network, from flags and from the files in
// the node's data directory. They are nil for a recording, or if nothing describes the
// network.
func (f *replayFlags) network(notice func(string, ...any)) (*network.Params, error) {
	described := f.namesNetwork() || !f.genesisTime.IsZero() || f.genesisExtra != ""
	info, _ := os.Stat(f.source)
	isFile := info != nil && !info.IsDir()
	if !described && !isFile {
		return nil, nil
	}
	dir := filepath.Dir(f.source)
	genesis, err := node.ReadGenesis(dir)
	hasGenesisFile := err == nil
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if hasGenesisFile {
		notice("reading the genesis from %s", filepath.Join(dir, "genesis.json"))
	}
	if err := f.findConfig(dir, notice); err != nil {
		return nil, err
	}
	params, err := f.configured(genesis)
	if params == nil || err != nil {
		return nil, err
	}
	if hasGenesisFile {
		params.Genesis = genesis
	}
	if !f.genesisTime.IsZero() {
		params.Genesis.Time = f.genesisTime
	}
	if f.genesisExtra != "" {
		params.Genesis.ExtraData = f.genesisExtra
	}
	return params, nil
}

func (f *replayFlags) namesNetwork() bool { return cmp.Or(f.networkFile, f.config, f.preset) != "" }

// findConfig uses the configuration file in a directory, unless a flag names the network.
func (f *replayFlags) findConfig(dir string, notice func(string, ...any)) (err error) {
	if f.namesNetwork() {
		return nil
	}
	if f.config, err = nodeconfig.FileIn(dir); err != nil {
		return err
	}
	if f.config != "" {
		notice("reading the network from %s", f.config)
	}
	return nil
}

// configured returns the parameters of the configuration file or preset. Without either it
// returns the parameters of the public network with this genesis, or nil.
func (f *replayFlags) configured(genesis network.Genesis) (*network.Params, error) {
	if f.networkFile != "" {
		return resolveParams(f.networkFile, config.Input{Network: f.networkFile, Path: f.config}, f.preset)
	}
	if f.config != "" {
		return readNetwork(f.config, f.preset)
	}
	if f.preset != "" {
		p, err := network.Preset(f.preset)
		return &p, err
	}
	for _, name := range []string{"mainnet", "testnet"} {
		if p, err := network.Preset(name); err == nil && p.Genesis.ID() == genesis.ID() {
			return &p, nil
		}
	}
	return nil, nil
}

// readNetwork reads a manifest or a node's configuration.
func readNetwork(path, preset string) (*network.Params, error) {
	raw, err := textfile.Read(path, textfile.Large)
	if err != nil {
		return nil, fmt.Errorf("--config: %w", err)
	}
	if historyfile.IsManifest(raw) {
		m, err := historyfile.ReadManifest(path)
		if err != nil {
			return nil, err
		}
		if preset != "" {
			m.Preset = preset
		}
		p, err := m.Params()
		return &p, err
	}
	return resolveParams(path, config.Input{Path: path, File: raw}, preset)
}

// resolveParams returns the parameters of an input whose file has that path.
func resolveParams(path string, in config.Input, preset string) (*network.Params, error) {
	if preset != "" {
		in.Args = []string{"--preset", preset}
	}
	cfg, _, err := config.Resolve(in)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	// Params does not include values of this machine, such as its time as genesis time.
	p, err := cfg.Params()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return &p, nil
}
