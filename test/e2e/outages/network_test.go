package outages

import (
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/launch"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

const (
	layerTime      = 8 * time.Second
	layersPerEpoch = 12
)

// scaled has only times, and the cost of proofs.
var scaled = map[string]any{
	"hare3":    map[string]any{"preround-delay": "2500ms", "round-duration": "650ms", "iterations-limit": 2},
	"syncer":   map[string]any{"gossipduration": "2s", "interval": "2s"},
	"post":     map[string]any{"post-k1": 12, "post-k2": 4},
	"smeshing": map[string]any{"smeshing-opts": map[string]any{"smeshing-opts-scrypt": map[string]any{"n": 2}}},
}

// launched is a network from `smeshery network create`, with one funded wallet.
type launched struct {
	atx.Calendar
	t      *testing.T
	dir    string
	cfg    *config.Config
	params network.Params
}

func create(t *testing.T, flags ...string) *launched {
	needs.Suite(t)
	harness.Program(t)
	t.Parallel()
	n := &launched{t: t, dir: harness.DataDir(t)}
	harness.Stdout(t, "wallet", "create", "--file", n.in("wallet"), "--password-file", os.DevNull)
	harness.Stdout(t, slices.Concat([]string{
		"network", "create", "--yes", "--name", "outages", "--out", n.in("network"), "--genesis-time", "2s",
		"--config", harness.ConfigFile(t, scaled), "--layer-duration", layerTime.String(),
		"--layers-per-epoch", fmt.Sprint(layersPerEpoch), "--unit-size", "2KiB", "--min-units", "1",
		"--account", n.address() + "=1000SMH",
	}, flags)...)
	var err error
	n.cfg, _, err = config.Resolve(config.Input{Path: n.in("network/config.json")})
	require.NoError(t, err)
	n.params, err = n.cfg.Params()
	require.NoError(t, err)
	n.Calendar = atx.CalendarOf(&n.params)
	return n
}

func (n *launched) in(name string) string { return filepath.Join(n.dir, name) }

func (n *launched) address() string {
	return strings.TrimSpace(harness.Stdout(n.t, "wallet", "address", "--file", n.in("wallet"), "--hrp", "sm"))
}

// services returns the flags for the services of the first machine (0) or of the second (1).
func (n *launched) services(machine int) []string {
	hostOf := func(text string) string {
		parsed, err := url.Parse(text)
		require.NoError(n.t, err)
		return parsed.Host
	}
	bootnode, _, _ := strings.Cut(n.cfg.P2P.Bootnodes[machine], "/p2p/")
	servers := append([]string{n.cfg.Bootstrap.URL}, n.cfg.Smeshery.BootstrapMirrors...)
	poet := []string{launch.MainPoET, launch.SecondPoET}[machine]
	return []string{
		"--listen", bootnode, "--p2p-key-file", launch.BootnodeKey(n.in("network"), machine),
		"--poet-listener", hostOf(n.cfg.PoetURLs()[machine]), "--poet-key-file", launch.PoETKey(n.in("network"), poet),
		"--poet-pow-difficulty", "4", "--bootstrap-listener", hostOf(servers[machine]),
	}
}

// start starts a node with one identity.
func (n *launched) start(name string, units int, flags ...string) *harness.Node {
	node := harness.NewNode(n.t, n.in(name))
	member := harness.MemberArgs(n.in("network/config.json"), node.Dir, porttest.Reserve(n.t))
	node.Args = slices.Concat(member, []string{
		"--smeshing-opts-numunits", fmt.Sprint(units), "--smeshing-opts-proving-randomx-mode", "light",
		"--smeshing-opts-proving-nonces", "16",
	}, flags)
	node.Start()
	return node
}

// reach waits for a moment of the network's calendar, which must not have passed.
func (n *launched) reach(moment time.Time) {
	n.t.Helper()
	require.Positive(n.t, time.Until(moment), "the last step has taken too long")
	_ = actor.Sleep(n.t.Context(), time.Until(moment))
}

// outage kills nodes at one moment, and starts them at another.
func (n *launched) outage(from, to time.Time, nodes ...*harness.Node) {
	n.t.Helper()
	n.reach(from)
	for _, node := range nodes {
		node.Kill()
	}
	n.reach(to)
	for _, node := range nodes {
		node.Launch()
	}
	for _, node := range nodes {
		node.Await()
	}
}

func (n *launched) status(at *harness.Node) *pb.Status {
	conn := at.Operator()
	defer func() { _ = conn.Close() }()
	status, err := pb.NewNodeServiceClient(conn).GetStatus(n.t.Context(), &pb.GetStatusRequest{})
	require.NoError(n.t, err)
	return status
}

// execute runs a command of the wallet, whose transaction must be executed within twelve layers: an hour by default.
func (n *launched) execute(at *harness.Node, command ...string) {
	n.t.Helper()
	const timeout = 12 * layerTime
	began := time.Now()
	cli := harness.CLI{T: n.t, DataDir: at.Dir}
	require.True(n.t, harness.Within(timeout, time.Second, func() bool { return n.status(at).Synced }), "not synced")
	left := timeout - time.Since(began)
	flags := []string{"--file", n.in("wallet"), "--password-file", os.DevNull, "--timeout", left.String()}
	cli.Run(slices.Concat([]string{"wallet"}, command, flags)...)
	n.t.Logf("executed after %.1f layers", time.Since(began).Seconds()/layerTime.Seconds())
}

func (n *launched) pay(at *harness.Node) {
	n.t.Helper()
	n.execute(at, "send", n.address(), "1SMH")
}

// earners returns the number of identities with rewards in an epoch.
func (n *launched) earners(at *harness.Node, epoch wire.EpochID) int {
	first := uint32(n.params.FirstLayer(epoch))
	earners := make(map[string]bool)
	for _, reward := range at.Rewards(first, first+n.params.LayersPerEpoch-1) {
		earners[string(reward.Smesher)] = true
	}
	return len(earners)
}

// requireOneLedger compares the blocks and the accounts of nodes up to the middle of an epoch.
func (n *launched) requireOneLedger(epoch wire.EpochID, nodes ...*harness.Node) {
	n.t.Helper()
	first := uint32(n.params.EffectiveGenesis() + 1)
	last := uint32(n.params.FirstLayer(epoch)) + n.params.LayersPerEpoch/2
	// Each node finds a layer final in its own time, so the status is no part of the ledger.
	ledger := func(node *harness.Node) []harness.Layer {
		layers := node.Layers(first, last)
		for i := range layers {
			require.Contains(n.t, []string{"LAYER_STATUS_APPLIED", "LAYER_STATUS_VERIFIED"}, layers[i].Status)
			layers[i].Status = ""
		}
		return layers
	}
	for _, node := range nodes {
		node.Reach(last + 1)
		require.Equal(n.t, ledger(nodes[0]), ledger(node))
		node.RequireNoneMalicious()
	}
}
