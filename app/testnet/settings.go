package testnet

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/launch"
	"github.com/smeshery/smeshery/internal/platform/configfile"
	"github.com/smeshery/smeshery/internal/platform/textfile"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	apigateway "github.com/smeshery/smeshery/services/api-gateway"
)

type section = map[string]any

// readSections reads a configuration file, without its preset.
func readSections(path string) (map[string]section, error) {
	text, err := textfile.Read(path, configfile.MaxSize)
	if err != nil {
		return nil, err
	}
	file, err := configfile.Parse(path, text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	out := make(map[string]section)
	for name, value := range file.Values() {
		if s, ok := value.(section); ok {
			out[name] = s
		}
	}
	return out, nil
}

// decodeExactly decodes JSON, and keeps the digits of numbers.
func decodeExactly(raw []byte, to any) error {
	d := json.NewDecoder(bytes.NewReader(raw))
	d.UseNumber()
	return d.Decode(to)
}

// paramsOf returns the parameters of a network, as its nodes read them.
func paramsOf(in config.Input) (network.Params, error) {
	cfg, _, err := config.Resolve(in)
	if err != nil {
		return network.Params{}, err
	}
	params, err := cfg.Params()
	params.Restored = wire.LayerID(cfg.Recovery.Layer)
	return params, err
}

// settings returns the configuration file of a node: the network's public file, with the settings for all nodes and
// the settings of this node.
func (p *Plan) settings(i int) ([]byte, error) {
	public, err := readSections(p.PublicFile())
	if err != nil {
		return nil, err
	}
	// The settings may be from a network that was restarted, whose services are gone.
	services := map[string]section{
		"genesis": public["genesis"], "recovery": public["recovery"], "bootstrap": public["bootstrap"],
		"main": {"poet-servers": public["main"]["poet-servers"]}, "p2p": {"bootnodes": public["p2p"]["bootnodes"]},
	}
	out := section{}
	if p.Preset != "" {
		out["preset"] = p.Preset
	}
	for _, sections := range []map[string]section{public, p.Settings, services, p.local(i)} {
		for name, s := range sections {
			if out[name] == nil {
				out[name] = make(section)
			}
			maps.Copy(out[name].(section), s)
		}
	}
	if !p.Nodes[i].GoSpacemesh { // it gets the public file as --network
		delete(out, "genesis")
	}
	return json.MarshalIndent(out, "", "  ")
}

// local returns the settings in which a node differs from others.
func (p *Plan) local(i int) map[string]section {
	n := &p.Nodes[i]
	peers := section{"listen": []string{n.Listen}, "min-peers": min(len(p.Nodes)-1, 10)}
	if len(n.OnlyPeers) > 0 {
		peers["bootnodes"] = n.OnlyPeers
		peers["min-peers"] = len(n.OnlyPeers)
		peers["disable-dht"] = true
	}
	smeshery := section{
		"identities": max(1, n.Identities), "post-init-keys": []string{"*"}, "metrics-listener": n.Metric,
	}
	if i == 0 {
		dir := p.launched()
		smeshery["p2p-key-file"] = launch.BootnodeKey(dir, 0)
		smeshery["bootstrap-listener"] = p.Bootstrap
		smeshery["poet-key-file"] = launch.PoETKey(dir, launch.MainPoET)
		smeshery["poet-listener"] = p.PoET
		if p.Restarted {
			smeshery["checkpoint-file"] = filepath.Join(dir, launch.CheckpointFile)
		}
	}
	all := map[string]section{
		"p2p": peers, "smeshery": smeshery,
		"api": {
			"grpc-public-listener": n.Public, "grpc-private-listener": n.Private,
			"grpc-json-listener": n.JSON, "grpc-tls-listener": "",
			// With the node's status, the table needs no credentials.
			"publicservices": slices.Concat(config.Defaults().API.PublicServices, []string{apigateway.StatusAPI}),
		},
		"smeshing": {"smeshing-start": n.Identities > 0, "smeshing-coinbase": p.Coinbase(i)},
	}
	if n.GoSpacemesh {
		n.forGoSpacemesh(all)
	}
	return all
}
