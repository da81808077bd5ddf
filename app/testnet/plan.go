package testnet

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path"
	"path/filepath"
	"strconv"
	"time"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/launch"
	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wallet"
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
	// Launch is the directory with the files of package launch, in the directory of the testnet.
	Launch string `json:"launch"`
	// Restarted: they have a checkpoint.
	Restarted bool `json:"restarted,omitempty"`
	// Accounts are the funded accounts of the network's wallet; node N's rewards go to the
	// Nth, from the first again if there are fewer.
	Accounts []string `json:"accounts"`
	// PoET and Bootstrap are the addresses of those servers, which run in the first node.
	PoET      string `json:"poet"`
	Bootstrap string `json:"bootstrap"`
	// Settings are for all nodes, by section, in the format of a configuration file.
	Settings map[string]section `json:"settings,omitempty"`
	Nodes    []Node             `json:"nodes"`
	// GoSpacemesh is the path of that program, if it runs some of the nodes.
	GoSpacemesh string `json:"go_spacemesh,omitempty"`

	dir    string
	params network.Params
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

// Address is the multiaddress at which other nodes dial the node.
func (n *Node) Address() string { return n.Listen + "/p2p/" + n.PeerID }

// Options describe a new network.
type Options struct {
	// Preset names its parameters, unless Config does.
	Preset string
	// Nodes is their number, Identities the number of identities of each.
	Nodes, Identities int
	// Config is a configuration file for all nodes. It also replaces the settings of an existing
	// network; empty changes nothing. With Checkpoint, it only describes the network to restart.
	Config string
	// Network is the file or the URL of a network whose parameters a new network gets; optional.
	Network string
	// GoSpacemesh is the path of that program. It runs every second node; empty is none.
	GoSpacemesh string
	// Checkpoint is a checkpoint or a state.sql of the network of Config, which is restarted; optional.
	Checkpoint string
	// Preparation is added to the time until the first layer.
	Preparation time.Duration

	// now is the clock; nil is time.Now.
	now func() time.Time
}

func (o *Options) resolve() (*config.Config, error) {
	cfg, _, err := config.Resolve(config.Input{Optional: true, Preset: o.Preset, Network: o.Network, Path: o.Config})
	return cfg, err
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
	p := &Plan{dir: dir}
	if err := decodeExactly(raw, p); err != nil {
		return nil, fmt.Errorf("%s: %w", filepath.Join(dir, planFile), err)
	}
	if o.Checkpoint != "" && !p.Restarted {
		return nil, fmt.Errorf("--from-checkpoint: %s already has a network; use a new --data-dir", dir)
	}
	if err := p.configure(&o); err != nil {
		return nil, err
	}
	if err := p.readParams(); err != nil {
		return nil, err
	}
	return p, p.save()
}

// configure replaces the settings for all nodes. The configuration of a network to restart is from a real node, with
// its PoST data, ports and peers, so nodes get only what the public file has of it.
func (p *Plan) configure(o *Options) (err error) {
	if o.Config != "" && o.Checkpoint == "" {
		p.Settings, err = readSections(o.Config)
	}
	return err
}

// newPlan creates a network with its ports, its keys and a funded wallet, and saves its plan.
func newPlan(ctx context.Context, dir string, o Options) (*Plan, error) {
	now := time.Now()
	p := &Plan{dir: dir, GoSpacemesh: o.GoSpacemesh}
	cfg, err := o.resolve()
	if err != nil {
		return nil, err
	}
	if err := p.configure(&o); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(dir, 0o711); err != nil {
		return nil, err
	}
	secrets, err := p.fund(cfg.Main.NetworkHRP, o.Nodes, now)
	if err != nil {
		return nil, err
	}
	ports, err := p.freePorts(ctx, 2)
	if err != nil {
		return nil, err
	}
	p.PoET = ports[0]
	p.Bootstrap = ports[1]
	for i := range o.Nodes {
		// If there is a go-spacemesh program, it runs every second node.
		n := Node{Identities: o.Identities, GoSpacemesh: o.GoSpacemesh != "" && i%2 == 1}
		if err := p.add(ctx, n); err != nil {
			return nil, err
		}
	}
	if err := p.launch(ctx, "network", o); err != nil {
		return nil, err
	}
	// A wallet is never replaced, so it is written once the settings are known to be valid.
	if err := datadir.SaveWallet(filepath.Join(dir, datadir.WalletFile), secrets, "", now, rand.Reader); err != nil {
		return nil, err
	}
	return p, p.save()
}

// launch writes the files of a network to a subdirectory, as smeshery network create does, and selects them.
func (p *Plan) launch(ctx context.Context, name string, o Options) error {
	cfg, err := o.resolve()
	if err != nil {
		return err
	}
	first := &p.Nodes[0]
	options := launch.Options{
		Name: cmp.Or(cfg.Preset, "testnet"), Config: cfg,
		Start: launch.When{Delay: genesisDelay + o.Preparation}, Now: time.Now,
		Checkpoint: o.Checkpoint, TrustPost: true, // no node of the old network joins
		GoSpacemesh: p.GoSpacemesh != "", Test: true,
		Services: launch.Services{
			Bootnodes:    []string{net.JoinHostPort(launch.DefaultHost, path.Base(first.Listen))},
			PoETs:        []launch.PoET{{Name: launch.MainPoET, URL: "http://" + p.PoET}},
			BootstrapURL: "http://" + p.Bootstrap,
		},
	}
	if o.now != nil {
		options.Now = o.now
	}
	p.Restarted = o.Checkpoint != ""
	if !p.Restarted {
		for _, a := range p.Accounts {
			options.Accounts = append(options.Accounts, network.GenesisAccount{Address: a, Balance: funds})
		}
	}
	n, err := launch.Create(ctx, filepath.Join(p.dir, name), options)
	if err != nil {
		return err
	}
	p.Launch = name
	p.Preset = cfg.Preset
	p.Genesis = n.Params.Genesis.Time
	first.PeerID = n.BootnodeID(0)
	return p.readParams()
}

// launched returns the directory with the files of package launch.
func (p *Plan) launched() string { return filepath.Join(p.dir, p.Launch) }

// PublicFile returns the path of the configuration with which any node joins the network.
func (p *Plan) PublicFile() string { return filepath.Join(p.launched(), launch.ConfigFile) }

func (p *Plan) readParams() error {
	settings, err := p.settings(0)
	if err == nil {
		p.params, err = paramsOf(config.Input{Network: p.PublicFile(), File: settings})
	}
	return err
}

// add adds a node, with a name and addresses.
func (p *Plan) add(ctx context.Context, n Node) error {
	ports, err := p.freePorts(ctx, 6)
	if err != nil {
		return err
	}
	n.Name = fmt.Sprintf("node-%d", len(p.Nodes)+1)
	n.Public = ports[1]
	n.Private = ports[2]
	n.Post = ports[3]
	n.JSON = ports[4]
	n.Metric = ports[5]
	host, port, _ := net.SplitHostPort(ports[0])
	n.Listen = fmt.Sprintf("/ip4/%s/tcp/%s", host, port)
	if n.PeerID, err = p2p.PeerID(n.p2p(p.dir)); err != nil {
		return err
	}
	p.Nodes = append(p.Nodes, n)
	return nil
}

// p2p returns the directory of the node's host.
func (n *Node) p2p(dir string) string { return filepath.Join(dir, n.Name, "p2p") }

func (p *Plan) save() error {
	raw, err := json.MarshalIndent(p, "", "  ")
	if err != nil {
		return err
	}
	return atomicfile.Replace(filepath.Join(p.dir, planFile), append(raw, '\n'), 0o600)
}

// fund returns a new wallet, whose accounts become the funded accounts of the network.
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

// Coinbase is the account for the rewards of a node.
func (p *Plan) Coinbase(i int) string { return p.Accounts[i%len(p.Accounts)] }
