package testnet

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/smeshery/smeshery/internal/config"
	"github.com/smeshery/smeshery/internal/node/datadir"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wallet"
	"github.com/smeshery/smeshery/pkg/wire"
	apigateway "github.com/smeshery/smeshery/services/api-gateway"
	"github.com/smeshery/smeshery/services/gossip/p2p"
)

const (
	planFile = "plan.json"
	// genesisDelay is the time for all nodes to start before the first layer.
	genesisDelay = 45 * time.Second
	// coin is one SMH in smidge, funds what each genesis account has.
	coin  = 1_000_000_000
	funds = 100_000 * coin
)

// Plan describes the nodes of a network. It is the same for all starts.
type Plan struct {
	Preset  string    `json:"preset"`
	Genesis time.Time `json:"genesis"`
	// First is the layer in which the identities were made: 0, or that of a checkpoint of another network.
	First wire.LayerID `json:"first,omitempty"`
	// Accounts are the funded accounts of the network's wallet; node N's rewards go to the
	// Nth, from the first again if there are fewer.
	Accounts []string `json:"accounts"`
	PoET     string   `json:"poet"`
	// Bootstrap is the address of the bootstrap server, which this program runs.
	Bootstrap string `json:"bootstrap"`
	// Settings are for all nodes, by section, in the format of a configuration file.
	Settings map[string]section `json:"settings,omitempty"`
	Nodes    []Node             `json:"nodes"`
	// GoSpacemesh is the path of that program, if it runs some of the nodes.
	GoSpacemesh string `json:"go_spacemesh,omitempty"`
}

// Node has the addresses of a node, host:port.
type Node struct {
	Name       string `json:"name"`
	Identities int    `json:"identities"`
	// Listen is the multiaddress for other nodes, which know the node as PeerID.
	Listen                              string `json:"listen"`
	PeerID                              string `json:"peer_id"`
	Public, Private, Post, JSON, Metric string
	// GoSpacemesh runs the node, instead of Smeshery.
	GoSpacemesh bool `json:"go_spacemesh,omitempty"`
	// OnlyPeers are multiaddresses. A node that has some connects to no others.
	OnlyPeers []string `json:"only_peers,omitempty"`
}

// address is the multiaddress at which other nodes dial the node.
func (n *Node) address() string { return n.Listen + "/p2p/" + n.PeerID }

type section map[string]any

// Options describe a new network.
type Options struct {
	// Preset names its parameters, and HRP is the prefix of its addresses.
	Preset, HRP string
	// Nodes is their number, Identities that of each.
	Nodes, Identities int
	// Config is a configuration file for all nodes. It also replaces the settings of an existing
	// network; empty changes nothing.
	Config string
	// GoSpacemesh is the path of that program. It runs every second node; empty is none.
	GoSpacemesh string
}

// LoadPlan returns the plan of a directory, with the settings of Config, or writes one for a new
// network.
func LoadPlan(ctx context.Context, dir string, o Options) (*Plan, error) {
	raw, err := os.ReadFile(filepath.Join(dir, planFile))
	if errors.Is(err, fs.ErrNotExist) {
		return newPlan(ctx, dir, o)
	}
	if err != nil {
		return nil, err
	}
	p := new(Plan)
	if err := json.Unmarshal(raw, p); err != nil {
		return nil, fmt.Errorf("%s: %w", filepath.Join(dir, planFile), err)
	}
	if o.Config == "" {
		return p, nil
	}
	if err := p.configure(o.Config); err != nil {
		return nil, err
	}
	return p, p.save(dir)
}

// configure replaces the settings with those of a file.
func (p *Plan) configure(path string) error {
	raw, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	p.Settings = nil
	if err := json.Unmarshal(raw, &p.Settings); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return nil
}

func newPlan(ctx context.Context, dir string, o Options) (*Plan, error) {
	now := time.Now()
	p := &Plan{Preset: o.Preset, Genesis: now.Add(genesisDelay).UTC().Truncate(time.Second), GoSpacemesh: o.GoSpacemesh}
	if o.Config != "" {
		if err := p.configure(o.Config); err != nil {
			return nil, err
		}
	}
	if err := os.MkdirAll(dir, 0o711); err != nil {
		return nil, err
	}
	secrets, err := p.fund(o.HRP, o.Nodes, now)
	if err != nil {
		return nil, err
	}
	ports, err := p.freePorts(ctx, 2)
	if err != nil {
		return nil, err
	}
	p.PoET, p.Bootstrap = ports[0], ports[1]
	for i := range o.Nodes {
		n := Node{Identities: o.Identities, GoSpacemesh: o.GoSpacemesh != "" && i%2 == 1}
		if err := p.add(ctx, dir, n); err != nil {
			return nil, err
		}
	}
	params, err := p.params()
	if err != nil {
		return nil, err
	}
	// A network from a checkpoint does not wait for all the layers before it.
	p.First = params.Restored
	p.Genesis = p.Genesis.Add(-time.Duration(p.First) * params.LayerDuration).Truncate(time.Second)
	// A wallet is never replaced, so it is written once the settings are known to be valid.
	if err := datadir.SaveWallet(filepath.Join(dir, datadir.WalletFile), secrets, "", now, rand.Reader); err != nil {
		return nil, err
	}
	return p, p.save(dir)
}

// params returns the parameters of the network, as its nodes read them.
func (p *Plan) params() (network.Params, error) {
	settings, err := p.settings(0)
	if err != nil {
		return network.Params{}, err
	}
	cfg, _, err := config.Resolve(config.Input{File: settings})
	if err != nil {
		return network.Params{}, err
	}
	params, err := cfg.Params()
	params.Restored = wire.LayerID(cfg.Recovery.Layer)
	return params, err
}

// add adds a node, with a name and addresses.
func (p *Plan) add(ctx context.Context, dir string, n Node) error {
	ports, err := p.freePorts(ctx, 6)
	if err != nil {
		return err
	}
	n.Name = fmt.Sprintf("node-%d", len(p.Nodes)+1)
	n.Public, n.Private, n.Post, n.JSON, n.Metric = ports[1], ports[2], ports[3], ports[4], ports[5]
	host, port, _ := net.SplitHostPort(ports[0])
	n.Listen = fmt.Sprintf("/ip4/%s/tcp/%s", host, port)
	if n.PeerID, err = p2p.PeerID(n.p2p(dir)); err != nil {
		return err
	}
	p.Nodes = append(p.Nodes, n)
	return nil
}

// p2p returns the directory of the node's host.
func (n *Node) p2p(dir string) string { return filepath.Join(dir, n.Name, "p2p") }

func (p *Plan) save(dir string) error {
	raw, err := json.MarshalIndent(p, "", "  ")
	if err != nil {
		return err
	}
	return atomicfile.Replace(filepath.Join(dir, planFile), append(raw, '\n'), 0o600)
}

// fund returns a new wallet, whose accounts become those of the network.
func (p *Plan) fund(hrp string, accounts int, now time.Time) (*wallet.Secrets, error) {
	secrets, err := datadir.NewWallet(accounts, now, rand.Reader)
	if err != nil {
		return nil, err
	}
	for i := range secrets.Accounts {
		a, err := secrets.Accounts[i].Address()
		if err != nil {
			return nil, err
		}
		p.Accounts = append(p.Accounts, address.Text(hrp, a))
	}
	return &secrets, nil
}

// firstPort is below the ports that the kernel gives to clients.
const firstPort = 21_000

// freePorts returns the addresses of n ports that are free now and have no node yet.
func (p *Plan) freePorts(ctx context.Context, n int) (out []string, err error) {
	last := p.Bootstrap
	if len(p.Nodes) > 0 {
		last = p.Nodes[len(p.Nodes)-1].Metric
	}
	first := firstPort
	if _, port, err := net.SplitHostPort(last); err == nil {
		if first, err = strconv.Atoi(port); err != nil {
			return nil, err
		}
		first++
	}
	for port := first; len(out) < n; port++ {
		if port == firstPort+10_000 {
			return nil, fmt.Errorf("no %d ports are free from %d to %d", n, first, port-1)
		}
		address := fmt.Sprintf("127.0.0.1:%d", port)
		if l, e := new(net.ListenConfig).Listen(ctx, "tcp", address); e == nil {
			_ = l.Close()
			out = append(out, address)
		}
	}
	return out, nil
}

// coinbase is the account for the rewards of a node.
func (p *Plan) coinbase(i int) string { return p.Accounts[i%len(p.Accounts)] }

// genesis returns that section of the configuration of all nodes.
func (p *Plan) genesis() section {
	balances := make(map[string]uint64, len(p.Accounts))
	for _, a := range p.Accounts {
		balances[a] = funds
	}
	return section{"genesis-time": p.Genesis.Format(time.RFC3339), "accounts": balances}
}

// publicServices add the node's status to the default ones, so that the table needs no credentials, also in Kubernetes.
func publicServices() []string {
	return slices.Concat(apigateway.DefaultConfig().PublicServices, []string{apigateway.StatusAPI})
}

// settings returns the configuration file of a node.
func (p *Plan) settings(i int) ([]byte, error) {
	n := &p.Nodes[i]
	peers := section{
		"listen": []string{n.Listen}, "min-peers": min(len(p.Nodes)-1, 10),
		"p2p-private-network": true, "disable-natport": true,
	}
	smeshery := section{
		"identities": max(1, n.Identities), "post-init-keys": []string{"*"}, "metrics-listener": n.Metric,
	}
	switch {
	case i == 0:
		smeshery["poet-listener"] = p.PoET
	case len(n.OnlyPeers) > 0:
		peers["bootnodes"], peers["min-peers"], peers["disable-dht"] = n.OnlyPeers, len(n.OnlyPeers), true
	default:
		peers["bootnodes"] = []string{p.Nodes[0].address()}
	}
	all := map[string]section{
		"genesis": p.genesis(),
		"main":    {"poet-servers": []section{{"address": "http://" + p.PoET}}},
		"p2p":     peers,
		"api": {
			"grpc-public-listener": n.Public, "grpc-private-listener": n.Private, "grpc-post-listener": n.Post,
			"grpc-json-listener": n.JSON, "grpc-tls-listener": "", "publicservices": publicServices(),
		},
		"bootstrap": {"bootstrap-url": "http://" + p.Bootstrap},
		"smeshing":  {"smeshing-start": n.Identities > 0, "smeshing-coinbase": p.coinbase(i)},
		"smeshery":  smeshery,
	}
	if n.GoSpacemesh {
		n.forGoSpacemesh(all)
	}
	out := section{"preset": p.Preset}
	for name, given := range p.Settings {
		out[name] = given
	}
	for name, own := range all {
		merged := maps.Clone(p.Settings[name])
		if merged == nil {
			merged = make(section)
		}
		maps.Copy(merged, own)
		out[name] = merged
	}
	return json.MarshalIndent(out, "", "  ")
}
