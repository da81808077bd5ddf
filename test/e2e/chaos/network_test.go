package chaos

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/platform/clock"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

const layer = 3 * time.Second

type settings = map[string]any

// world is a network, with the node of its founder, which suffers no fault.
type world struct {
	t        *testing.T
	observer harness.Observer
	founder  *harness.Node
	// binary restarts the network, and runs the nodes of the farms.
	binary string
	// expectsProof is set if that binary lacks a protection.
	expectsProof bool
	// files is the directory that network create has written, and config the file that members use.
	files, config string
	params        network.Params
	// The addresses of the network's services.
	bootnode, poet, bootstrap string
	// period is the length of an epoch.
	period time.Duration
	// restarted is the last epoch before the last restart.
	restarted wire.EpochID
}

// founderUnits is twice the size of all farms. Without a majority that is up, no layer would be applied.
func founderUnits() uint64 { return 4 * *farms }

// newWorld starts a network with so many layers in an epoch.
func newWorld(t *testing.T, layers int) *world {
	needs.Suite(t)
	w := &world{
		t: t, binary: harness.Program(t),
		bootnode: porttest.Reserve(t), poet: porttest.Reserve(t), bootstrap: porttest.Reserve(t),
	}
	w.period = time.Duration(layers) * layer
	w.founder = harness.NewNode(t, filepath.Join(harness.DataDir(t), "founder"))
	require.NoError(t, w.create(settings{
		"preset": "fastnet", "beacon": settings{"beacon-rounds-number": 0},
		"main": settings{
			"atx-grade-delay": "500ms", "layer-duration": layer.String(), "layers-per-epoch": layers,
			"layer-average-size": 20,
		},
		"hare3": settings{"preround-delay": "500ms", "round-duration": "150ms", "iterations-limit": 1},
		"post":  settings{"post-min-numunits": 1, "post-max-numunits": founderUnits()},
	}, "--genesis-time", "1s"))
	w.start()
	return w
}

// create writes the files of the network. Identities prove and register in the first half of an epoch.
func (w *world) create(base settings, args ...string) error {
	w.files = filepath.Join(w.t.TempDir(), "network")
	gap := (w.period / 2).String()
	out, err := harness.CommandOf(w.t, w.binary, append([]string{
		"network", "create", "--yes", "--name", "chaos", "--out", w.files,
		"--config", harness.ConfigFile(w.t, base),
		"--phase-shift", gap, "--cycle-gap", gap, "--grace-period", "5s", "--bootnode", w.bootnode,
		"--bootstrap-url", "http://" + w.bootstrap, "--poet", "name=main,url=http://" + w.poet,
	}, args...)...).CombinedOutput()
	if err != nil {
		return fmt.Errorf("%w: %s", err, out)
	}
	return nil
}

func (w *world) settings() (s settings) {
	raw, err := os.ReadFile(filepath.Join(w.files, "config.json"))
	require.NoError(w.t, err)
	require.NoError(w.t, json.Unmarshal(raw, &s))
	return s
}

// start starts the observer and the founder of the network that was created last.
func (w *world) start(args ...string) {
	cfg, _, err := config.Resolve(config.Input{Path: filepath.Join(w.files, "config.json")})
	require.NoError(w.t, err)
	w.params, err = cfg.Params()
	require.NoError(w.t, err)
	w.params.Restored = wire.LayerID(cfg.Recovery.Layer)
	w.observer.VerifyPosts(w.t, &w.params.Post)

	w.config = harness.ConfigFile(w.t, w.memberSettings(w.observer.Listen(w.t, w.params)))
	keys := filepath.Join(w.files, "keys")
	w.founder.Args = slices.Concat(harness.MemberArgs(w.config, w.founder.Dir, w.bootnode), args, []string{
		"--p2p-key-file", filepath.Join(keys, "bootnode-0.key"), "--bootstrap-listener", w.bootstrap,
		"--poet-key-file", filepath.Join(keys, "poet-main.key"), "--poet-listener", w.poet,
		"--smeshing-opts-numunits", fmt.Sprint(founderUnits()),
		// The PoET computes for half a second. With that gap, a restored member would drop its registration as expired.
		"--cycle-gap", (w.period - time.Second/2).String(),
	})
	w.founder.Start()
}

// memberSettings returns the settings of a node that keeps connections to some peers.
func (w *world) memberSettings(direct ...string) settings {
	s := w.settings()
	p2p := s["p2p"].(settings)
	p2p["direct"], p2p["flood"], p2p["disable-dht"] = direct, true, true
	// The regular sync lists an epoch only near its end, as on mainnet. With four layers, it does so after the end.
	s["syncer"] = settings{
		"epochendfraction": 0.8, "gossipduration": "1s", "interval": "1400ms", "disable-mesh-agreement": true,
		"atx-sync": settings{"epoch-info-request-interval": "4h"},
	}
	return s
}

func (w *world) epoch() wire.EpochID { return w.params.Epoch(w.params.Clock().LayerAt(time.Now())) }

// awaitMoment lets the network run until the next time that is so far into an epoch.
func (w *world) awaitMoment(moment time.Duration) {
	at := w.params.Clock().Start(w.params.FirstLayer(w.epoch())).Add(moment)
	if at.Before(time.Now()) {
		at = at.Add(w.period)
	}
	_ = clock.Clock{Now: time.Now}.Sleep(w.t.Context(), at) // it fails only after the test
}

func (w *world) awaitNextEpoch() { w.awaitMoment(0) }

// layersToSign is the time in which a node that has just started can sync, listen and sign.
const layersToSign = 7

// passLayers lets the network run for some layers.
func (w *world) passLayers(n int) {
	end := time.Now().Add(time.Duration(n) * layer)
	_ = clock.Clock{Now: time.Now}.Sleep(w.t.Context(), end) // it fails only after the test
}

// awaitIdentities checks after each layer that there is no proof, until a condition holds. describe may be nil.
func (w *world) awaitIdentities(t *testing.T, what string, describe func() string, holds func() bool) {
	t.Helper()
	waiter := harness.Waiter{Test: t, Timeout: max(8*w.period, 3*time.Minute), Describe: describe}
	waiter.Await("the identities "+what, func() bool {
		w.passLayers(1)
		w.requireNoProof(t)
		return holds()
	})
}

// snapshot exports the founder's history.
func (w *world) snapshot(t *testing.T) string {
	path := filepath.Join(t.TempDir(), "history.db")
	harness.Stdout(t, "node", "snapshot", "export", path, "--data-dir", w.founder.Dir, "--config", w.config)
	return path
}

// restart follows docs/operations/network-recovery.md. With harder, the founder first tries other PoST parameters.
func (w *world) restart(state string, harder bool) {
	w.founder.Interrupt()
	old, changed := w.settings(), w.settings()
	changed["post"].(settings)["post-pow-difficulty"] = "0fff" + strings.Repeat("f", 60)
	args := []string{"--from-checkpoint", state, "--restart-time", "5s"}
	if w.restarted > 0 { // the ATXs of the last checkpoint have no proofs
		args = append(args, "--trust-post-parameters")
	}
	w.restarted = w.epoch()
	var refusal error
	if harder {
		refusal = w.create(changed, args...)
	}
	if refusal != nil {
		require.ErrorContains(w.t, refusal, "PoST")
	}
	if !harder || refusal != nil {
		require.NoError(w.t, w.create(old, args...))
	}
	w.founder.Dir += "+" // it has nothing but the state
	w.start("--checkpoint-file", filepath.Join(w.files, "checkpoint.json"))
}

// requireNoProof ends the test if an identity can be cancelled. If that is expected, it ends only the scenario.
func (w *world) requireNoProof(t *testing.T) {
	t.Helper()
	proofs := w.observer.Proofs()
	if w.expectsProof && len(proofs) > 0 {
		panic(proofFound{})
	}
	require.Empty(t, proofs, "identities can be cancelled")
}
