package byzantine

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	libpeer "github.com/libp2p/go-libp2p/core/peer"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

const (
	layerTime      = 10 * time.Second
	layersPerEpoch = 6
	preround       = 5 * time.Second
)

// parameters leave each step much time, so that a busy machine is no finding.
var parameters = map[string]any{
	"main": map[string]any{"atx-grade-delay": "1s", "tick-size": 200},
	"hare3": map[string]any{
		"preround-delay": preround.String(), "round-duration": "600ms", "iterations-limit": 2,
	},
	"smeshing": map[string]any{"smeshing-opts": map[string]any{"smeshing-opts-scrypt": map[string]any{"n": 2}}},
}

// honestNetwork is a network from network create.
type honestNetwork struct {
	setup
	t      *testing.T
	params network.Params
	// founder runs the PoET and the bootstrap server. It and member have one identity each.
	founder, member *harness.Node
	// follower has neither an identity nor the bootstrap server, so it learns each beacon from ballots.
	follower *harness.Node
	peers    []libpeer.AddrInfo
	poetURL  string
	// file is the configuration of all nodes.
	file string
}

// setup is what the nodes of a network run with.
type setup struct {
	binary string
	// poetPlaces is the size of a round of the PoET.
	poetPlaces int
	// minTicks is the least weight of the adversary's two large identities.
	minTicks uint64
}

func shipped(t *testing.T) setup {
	needs.Suite(t)
	return setup{binary: harness.Program(t), poetPlaces: poetPlaces, minTicks: 1}
}

// starting lets one network start at a time, so that the first PoET round of each is not spent on the starts of others.
var starting sync.Mutex

// launch creates a network, and starts its nodes. flags are for network create.
func launch(t *testing.T, with setup, flags ...string) *honestNetwork {
	starting.Lock()
	defer starting.Unlock()
	dir := harness.DataDir(t)
	files := filepath.Join(dir, "network")
	bootnode := porttest.Reserve(t)
	poet := porttest.Reserve(t)
	bootstrap := porttest.Reserve(t)
	create := slices.Concat([]string{
		"network", "create", "--yes", "--test", "--name", "byzantine", "--out", files,
		"--config", harness.ConfigFile(t, parameters), "--genesis-time", "20s", "--layer-duration", layerTime.String(),
		"--layers-per-epoch", "6", "--phase-shift", "50s", "--cycle-gap", "48s", "--grace-period", "45s",
		"--unit-size", "16KiB", "--min-units", "1", "--bootnode", bootnode, "--bootstrap-url", "http://" + bootstrap,
		"--poet", "name=main,url=http://" + poet,
	}, flags)
	harness.OutputOf(t, harness.CommandOf(t, with.binary, create...))
	file := filepath.Join(files, "config.json")
	cfg, _, err := config.Resolve(config.Input{Path: file})
	require.NoError(t, err)
	n := &honestNetwork{setup: with, t: t, poetURL: "http://" + poet, file: file}
	n.params, err = cfg.Params()
	require.NoError(t, err)

	start := func(name, listen, keyFile string, args ...string) *harness.Node {
		node := harness.NewNode(t, filepath.Join(dir, name))
		node.Program = with.binary
		node.Args = slices.Concat(harness.MemberArgs(file, node.Dir, listen), args,
			[]string{"--smeshing-opts-numunits", "4", "--smeshing-opts-proving-randomx-mode", "light"})
		node.Start()
		n.peers = append(n.peers, addressOf(t, listen, keyFile))
		return node
	}
	bootnodeKey := filepath.Join(files, "keys", "bootnode-0.key")
	servers := []string{
		"--p2p-key-file", bootnodeKey, "--bootstrap-listener", bootstrap,
		"--poet-listener", poet, "--poet-pow-difficulty", "4", "--poet-key-file",
		filepath.Join(files, "keys", "poet-main.key"),
		"--cycle-gap", "58s", // the PoET computes for two seconds, which leaves the cores to the other processes
		"--poet-max-members", strconv.Itoa(with.poetPlaces),
	}
	n.founder = start("founder", bootnode, bootnodeKey, servers...)
	n.member = start("member", porttest.Reserve(t), filepath.Join(dir, "member", "p2p", "p2p.key"))
	n.follower = start("follower", porttest.Reserve(t), filepath.Join(dir, "follower", "p2p", "p2p.key"),
		"--smeshing-start=false", "--bootstrap-url", "")
	return n
}

func addressOf(t *testing.T, listen, keyFile string) libpeer.AddrInfo {
	raw, err := os.ReadFile(keyFile)
	require.NoError(t, err)
	key, err := peer.ParseKeyFile(raw)
	require.NoError(t, err)
	info, err := libpeer.AddrInfoFromString(harness.Multiaddress(listen) + "/p2p/" + key.ID().String())
	require.NoError(t, err)
	return *info
}

// switchToStrictRules follows docs/operations/networks.md.
func (n *honestNetwork) switchToStrictRules(from wire.EpochID) {
	raw, err := os.ReadFile(n.file)
	require.NoError(n.t, err)
	var sections map[string]json.RawMessage
	require.NoError(n.t, json.Unmarshal(raw, &sections))
	sections["smeshery"] = fmt.Appendf(nil, `{"rule-versions": {"%d": 1}}`, from)
	raw, err = json.Marshal(sections)
	require.NoError(n.t, err)
	require.NoError(n.t, os.WriteFile(n.file, raw, 0o600))
	n.params.RuleVersions = network.RuleSchedule{{Epoch: from, Version: network.StrictRules}}
	for _, node := range []*harness.Node{n.founder, n.member, n.follower} {
		node.Interrupt()
		node.Start()
	}
}

// reach waits until some time after the start of a layer.
func (n *honestNetwork) reach(layer wire.LayerID, after time.Duration) {
	_ = actor.Sleep(n.t.Context(), time.Until(n.params.Clock().Start(layer).Add(after)))
}

// emptyLayers returns the number of an epoch's layers for which a node has applied no block.
func (n *honestNetwork) emptyLayers(node *harness.Node, epoch wire.EpochID) int {
	first := uint32(n.params.FirstLayer(epoch))
	empty := layersPerEpoch
	for _, layer := range node.Layers(first, first+layersPerEpoch-1) {
		if layer.HasBlock() {
			empty--
		}
	}
	return empty
}

// weights returns the weight of each identity in an epoch.
func (n *honestNetwork) weights(epoch wire.EpochID) map[wire.NodeID]uint64 {
	var list struct {
		Activations []struct {
			SmesherID []byte `json:"smesherId"`
			Weight    harness.Number
		}
	}
	published := uint32(epoch - 1)
	n.founder.Ask("ActivationService/List",
		map[string]any{"startEpoch": published, "endEpoch": published, "limit": 100},
		&list)
	weights := make(map[wire.NodeID]uint64)
	for _, a := range list.Activations {
		weights[wire.NodeID(a.SmesherID)] = uint64(a.Weight)
	}
	return weights
}

// rewards returns what each identity has earned in an epoch.
func (n *honestNetwork) rewards(epoch wire.EpochID) map[wire.NodeID]uint64 {
	first := uint32(n.params.FirstLayer(epoch))
	earned := make(map[wire.NodeID]uint64)
	for _, r := range n.founder.Rewards(first, first+layersPerEpoch-1) {
		earned[wire.NodeID(r.Smesher)] += uint64(r.Total)
	}
	return earned
}
