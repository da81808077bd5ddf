package testnet

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/smeshery/smeshery/internal/node/datadir"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/tools/process"
	"github.com/smeshery/smeshery/services/gossip/p2p"
)

// A network in Kubernetes has a release of the Helm chart for each node, from node-0 on. As on
// one machine, node-1 is the bootnode and has the PoET. These are the addresses of its Services.
const (
	clusterPoET      = "node-1-poet-api:10010"
	clusterBootnode  = "/dns4/node-1-p2p-0/tcp/7513"
	clusterBootstrap = "observer:8080"
)

// clusterDelay is the time for all pods to start before the first layer.
const clusterDelay = 90 * time.Second

// clusterSettings make fastnet slower, so that two cores can run Kubernetes, too.
func clusterSettings() map[string]section {
	return map[string]section{
		"main":  {"layer-duration": "20s"},
		"hare3": {"preround-delay": "4s", "round-duration": "1s"},
		"poet":  {"phase-shift": "50s", "cycle-gap": "50s", "grace-period": "20s"},
		// It ends before the first graceful shutdown of an epoch: a new leader could not continue it.
		"beacon": {
			"beacon-proposal-duration": "3s", "beacon-first-voting-round-duration": "4s", "beacon-rounds-number": 2,
		},
	}
}

var errAttached = errors.New("the nodes of this network run in Kubernetes; use kubectl")

// WriteCluster writes a new network of two or more nodes for Kubernetes: its plan and wallet,
// NODE/values.json for each node, and the bootnode's key. A directory with a wallet is refused.
func WriteCluster(dir string, nodes int) error {
	now := time.Now()
	p := &Plan{
		Preset: "fastnet", Genesis: now.Add(clusterDelay).UTC().Truncate(time.Second),
		PoET: clusterPoET, Bootstrap: clusterBootstrap,
	}
	for i := range nodes {
		name := fmt.Sprintf("node-%d", i)
		p.Nodes = append(p.Nodes, Node{
			Name: name, Identities: 1, Public: name + "-api:9092", Listen: "/ip4/0.0.0.0/tcp/7513",
		})
		if err := os.MkdirAll(filepath.Join(dir, name), 0o700); err != nil {
			return err
		}
	}
	p.Settings = clusterSettings()
	secrets, err := p.fund("stest", nodes, now)
	if err != nil {
		return err
	}
	if err := datadir.SaveWallet(filepath.Join(dir, datadir.WalletFile), secrets, "", now, rand.Reader); err != nil {
		return err
	}
	if p.Nodes[1].PeerID, err = p2p.PeerID(p.Nodes[1].p2p(dir)); err != nil {
		return err
	}
	for i, n := range p.Nodes {
		raw, err := json.MarshalIndent(p.values(i), "", "  ")
		if err != nil {
			return err
		}
		if err := atomicfile.Replace(filepath.Join(dir, n.Name, "values.json"), raw, 0o600); err != nil {
			return err
		}
	}
	return p.save(dir)
}

// values returns the chart's values with which a node joins the network.
func (p *Plan) values(i int) section {
	peers := section{"min-peers": min(len(p.Nodes), 10), "p2p-private-network": true}
	if i != 1 {
		peers["bootnodes"] = []string{clusterBootnode + "/p2p/" + p.Nodes[1].PeerID}
	}
	config := clusterSettings()
	config["genesis"], config["p2p"] = p.genesis(), peers
	config["main"]["poet-servers"] = []section{{"address": "http://" + p.PoET}}
	config["api"] = section{"publicservices": publicServices()}
	config["bootstrap"] = section{"bootstrap-url": "http://" + p.Bootstrap}
	return section{
		"network": p.Preset, "coinbase": p.coinbase(i), "config": config,
		"identities": section{"count": p.Nodes[i].Identities},
		"poet":       section{"enabled": i == 1},
	}
}

// Attach returns the network of a plan of WriteCluster, for Status, Compare and Serve. dir is for
// its socket and its bootstrap documents.
func Attach(dir, plan string) (*Network, error) {
	raw, err := os.ReadFile(plan)
	if err != nil {
		return nil, err
	}
	n := &Network{Plan: new(Plan), dir: dir, attached: true}
	if err := json.Unmarshal(raw, n.Plan); err != nil {
		return nil, fmt.Errorf("%s: %w", plan, err)
	}
	if len(n.Plan.Nodes) == 0 || len(n.Plan.Accounts) == 0 {
		return nil, fmt.Errorf("%s: expected a plan with nodes and accounts", plan)
	}
	for _, node := range n.Plan.Nodes {
		// It counts as running, without a process here.
		n.nodes = append(n.nodes, &member{Node: node, process: new(process.Process), cancel: func() {}})
	}
	n.documents, err = n.newDocuments()
	return n, err
}
