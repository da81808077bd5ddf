package differential_test

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	libpeer "github.com/libp2p/go-libp2p/core/peer"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip/p2p"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// node is a process of either program.
type node struct {
	name, dir, config, listen, api, private string
	id                                      libpeer.ID
	// upstream is set for go-spacemesh, and ours for Smeshery.
	upstream bool
	ours     *harness.Node
	// smesher is nil for a node that only follows.
	smesher *smesher
	// since is when it was seen to take part after its last start.
	since time.Time
}

const upstreamName = "go-spacemesh"

func (w *world) addNode(t *testing.T, name string, s *smesher) *node {
	n := &node{name: name, dir: harness.DataDir(t), api: porttest.Reserve(t), smesher: s}
	n.upstream, n.private = name == upstreamName, porttest.Reserve(t)
	n.listen = "/ip4/" + strings.Replace(porttest.Reserve(t), ":", "/tcp/", 1)
	n.id = must(libpeer.Decode(must(p2p.PeerID(filepath.Join(n.dir, "p2p")))))
	if s != nil {
		keys := filepath.Join(n.dir, "identities")
		require.NoError(t, os.Mkdir(keys, 0o700))
		require.NoError(t, os.WriteFile(filepath.Join(keys, "local.key"), hex.AppendEncode(nil, s.key), 0o600))
	}
	kept := filepath.Join(t.ArtifactDir(), name+".log")
	t.Cleanup(func() { os.WriteFile(kept, []byte(n.logged()), 0o600) })
	t.Logf("%s is peer %s, in %s", name, n.id, n.dir)
	w.nodes = append(w.nodes, n)
	return n
}

func (n *node) multiaddr() string { return n.listen + "/p2p/" + n.id.String() }

func (n *node) logFile() string { return filepath.Join(n.dir, "smeshery.log") }

func (n *node) logged() string {
	raw, _ := os.ReadFile(n.logFile()) // it may not have started
	return string(raw)
}

// configure gives a node some others as its direct peers.
func (w *world) configure(t *testing.T, n *node, peers ...*node) {
	peers = slices.DeleteFunc(slices.Clone(peers), func(other *node) bool { return other == n })
	n.config = harness.ConfigFile(t, w.settings(t, n, peers))
	if !n.upstream {
		n.ours = harness.NewNode(t, n.dir, "run", "--config", n.config)
	}
}

// launch starts a node, and connects the observer.
func (w *world) launch(t *testing.T, n *node) {
	if n.upstream {
		log, err := os.Create(n.logFile())
		require.NoError(t, err)
		defer log.Close()
		cmd := exec.Command(*goSpacemesh, "-c", n.config, "-d", n.dir, "--filelock", filepath.Join(n.dir, "lock"),
			"--smeshing-opts-datadir", filepath.Join(n.dir, "post"))
		cmd.Stdout, cmd.Stderr = log, log
		harness.Start(t, cmd)
		n.await(t, "open its API", func() bool { return n.status().Status != "" })
	} else {
		n.ours.Start()
	}
	w.observer.connect(t, n, peer.TopicATX, peer.TopicProposal, peer.TopicTransaction, peer.TopicCertify,
		peer.TopicMalfeasance, w.hareTopic())
}

func (n *node) command(t *testing.T, args ...string) {
	harness.Stdout(t, append(args, "--data-dir", n.dir, "--config", n.config)...)
}

// copyFrom gives a new node a snapshot of another one.
func (n *node) copyFrom(t *testing.T, source *node) {
	file := filepath.Join(t.TempDir(), "history.db")
	source.command(t, "node", "snapshot", "export", file)
	n.command(t, "node", "snapshot", "import", file, "--sample", "0") // the ATXs have no real PoST
}

// resume restarts a Smeshery node whose identity halts because the history has signatures of its key.
func (w *world) resume(t *testing.T, n *node) {
	n.awaitSynced(t)
	n.await(t, "halt its identity", func() bool { return strings.Contains(n.logged(), "halted") })
	n.ours.Interrupt()
	n.command(t, "identity", "resume", "--all", "--network-stopped", "--yes")
	w.launch(t, n)
}

// restart returns when the node is synced again, and has published a proposal if it has an identity.
func (w *world) restart(t *testing.T, n *node) {
	n.ours.Interrupt()
	w.launch(t, n)
	from := w.now()
	n.awaitSynced(t)
	n.await(t, "propose", func() bool {
		return n.smesher == nil || w.now() > from && w.observer.has(n.smesher.id, w.now())
	})
	n.since = time.Now()
}

func (n *node) awaitSynced(t *testing.T) {
	n.await(t, "sync", func() bool { return n.status().Status == "SYNC_STATUS_SYNCED" })
}

func (n *node) await(t *testing.T, what string, done func() bool) {
	t.Helper()
	isDone := harness.Within(20*layerTime, time.Second, done)
	require.True(t, isDone, "%s does not %s: %+v", n.name, what, n.status())
}

// call calls a method of the JSON API.
func (n *node) call(method string, request section, into any) error {
	reply, err := http.Post("http://"+n.api+"/spacemesh.v2alpha1."+method, "application/json",
		bytes.NewReader(must(json.Marshal(request))))
	if err != nil {
		return err
	}
	defer reply.Body.Close()
	body, err := io.ReadAll(reply.Body)
	if err != nil || reply.StatusCode != http.StatusOK {
		return errors.Join(err, fmt.Errorf("%s: %s", method, body))
	}
	return json.Unmarshal(body, into)
}

type status struct {
	Status                     string
	AppliedLayer, CurrentLayer wire.LayerID
}

// status is empty while the node does not answer.
func (n *node) status() (s status) {
	n.call("NodeService/Status", section{}, &s)
	return s
}

func (n *node) layers(from, to wire.LayerID) ([]harness.Layer, error) {
	var list struct{ Layers []harness.Layer }
	err := n.call("LayerService/List", section{"startLayer": from, "endLayer": to, "limit": perEpoch}, &list)
	return list.Layers, err
}
