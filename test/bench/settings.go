package bench

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/test/bench/history"
)

// settings has values by their paths in a configuration file.
type settings map[string]any

// deviation has settings that differ from mainnet for one reason.
type deviation struct {
	reason   string
	settings settings
}

// deviations returns all differences to mainnet's protocol, for layers of some length.
func (p *plan) deviations(layer time.Duration) []deviation {
	layers := func(n uint32) time.Duration { return time.Duration(n) * layer }
	epoch := p.Size.LayersPerEpoch
	all := []deviation{
		{"Layers are short, and so is all that is timed by them", settings{
			"main.layer-duration": layer, "hare3.preround-delay": layer / 3, "hare3.round-duration": layer / 30,
			"main.atx-grade-delay": 6 * layer, "syncer.gossipduration": layer / 6, "syncer.interval": layer / 5,
			"active-set-preparation.window": 12 * layer, "active-set-preparation.retry-interval": layer / 5,
			"poet.phase-shift": layers(epoch * 5 / 7), "poet.cycle-gap": layers(epoch / 28),
			"poet.grace-period": layers(epoch) / 336, "beacon.beacon-grace-period-duration": 2 * layer,
		}},
		{"The rules of mainnet's later layers apply from the genesis on", settings{
			"hare3.enable-layer": 0, "hare3.committee": 50, "tortoise.historicalwindowsize": []any{},
		}},
		{"Hare changes its active set soon after the epoch's change", settings{
			"hare-eligibility.eligibility-confidence-param": 2,
		}},
		{"Proofs are cheap to make, and cost as much to verify as in mainnet", settings{
			"post.post-labels-per-unit": 32, "post.post-min-numunits": 1, "main.tick-size": 1,
			"post.post-pow-difficulty": strings.Repeat("f", 64),
		}},
	}
	if layers := p.Size.LayersPerEpoch; layers != network.Mainnet().LayersPerEpoch {
		all = append(all, deviation{"Epochs have another length", settings{
			"main.layers-per-epoch": layers, "tortoise.tortoise-window-size": layers,
			"tortoise.tortoise-delay-layers": layers, "tortoise.minimalactivesetweight": []any{},
		}})
	}
	return all
}

// network returns the settings of the network, without any of mainnet's servers.
func (p *plan) network(layer time.Duration) settings {
	all := settings{
		"genesis.genesis-time": p.Genesis.Format(time.RFC3339), "genesis.genesis-extra-data": "bench",
		"main.poet-servers": []any{}, "p2p.bootnodes": []any{}, "bootstrap.bootstrap-url": "",
	}
	for _, d := range p.deviations(layer) {
		all.add(d.settings)
	}
	return all
}

func (s settings) add(more settings) settings {
	for path, value := range more {
		s[path] = value
	}
	return s
}

// loopback returns the settings with which a node of either program stays on loopback.
func loopback() settings {
	return settings{
		"p2p.listen": []string{"/ip4/127.0.0.1/tcp/0"}, "p2p.min-peers": 1, "p2p.p2p-private-network": true,
		"p2p.disable-natport": true, "p2p.disable-dht": true, "time.peersync.disable": true,
	}
}

// local returns the settings of a node that stays on loopback, and whose identities have no PoST data.
func local() settings {
	return loopback().add(settings{
		"api.grpc-public-listener": "", "api.grpc-private-listener": "", "api.grpc-post-listener": "",
		"smeshery.console-listener": "", "smeshery.metrics-listener": "", "smeshery.private-api-auth": "none",
		"smeshery.post-init-keys": []string{"none"}, "smeshing.smeshing-start": true,
		"smeshing.smeshing-coinbase": address.Text(network.Mainnet().HRP, history.Coinbase()),
	})
}

// MarshalJSON implements json.Marshaler with the sections of a configuration file.
func (s settings) MarshalJSON() ([]byte, error) {
	file := make(map[string]any)
	for path, value := range s {
		section := file
		names := strings.Split(path, ".")
		for _, name := range names[:len(names)-1] {
			if section[name] == nil {
				section[name] = make(map[string]any)
			}
			section = section[name].(map[string]any)
		}
		if d, ok := value.(time.Duration); ok {
			value = d.String()
		}
		section[names[len(names)-1]] = value
	}
	return json.Marshal(file)
}

// split returns the settings for --network, and those for --config, which must have no genesis.
func (s settings) split() (shared, own settings) {
	shared = make(settings)
	own = make(settings)
	for path, value := range s {
		if strings.HasPrefix(path, "genesis.") {
			shared[path] = value
		} else {
			own[path] = value
		}
	}
	return shared, own
}

// write writes the two files of a Smeshery node. in returns the path for a name.
func (s settings) write(in func(...string) string) error {
	shared, own := s.split()
	return errors.Join(writeJSON(in(networkFile), shared), writeJSON(in(configFile), own))
}

// runCommand returns the start of the command line for the files of write.
func runCommand(in func(...string) string) []string {
	return []string{"run", "--network", in(networkFile), "--config", in(configFile)}
}

// resolve returns the configuration as the node reads it.
func (s settings) resolve() (*config.Config, error) {
	shared, own := s.split()
	sharedFile, err := json.Marshal(shared)
	if err != nil {
		return nil, err
	}
	ownFile, err := json.Marshal(own)
	if err != nil {
		return nil, err
	}
	cfg, _, err := config.Resolve(config.Input{NetworkFile: sharedFile, File: ownFile})
	if err != nil {
		return nil, fmt.Errorf("settings of the node: %w", err)
	}
	return cfg, nil
}

func (s settings) params() (network.Params, error) {
	cfg, err := s.resolve()
	if err != nil {
		return network.Params{}, err
	}
	return cfg.Params()
}
