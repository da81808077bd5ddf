package faults

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"filippo.io/age"
	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/internal/testutil/smalldisk"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

const (
	layer          = 10 * time.Second
	layersPerEpoch = 6
	epoch          = layersPerEpoch * layer
	// An identity has two units of 256 KiB, in four files.
	unitBytes = 256 << 10
	fileBytes = unitBytes / 2
	// diskMiB is the size of a disk for PoST data.
	diskMiB = 4
)

// parameters leave each step much time, so that a busy machine is no fault. The PoET works for two seconds of an epoch.
var parameters = map[string]any{
	"main": map[string]any{
		"layer-duration": layer.String(), "layers-per-epoch": layersPerEpoch, "atx-grade-delay": "1s", "tick-size": 1,
	},
	"poet":   map[string]any{"phase-shift": "50s", "cycle-gap": "58s", "grace-period": "45s"},
	"hare3":  map[string]any{"preround-delay": "4s", "round-duration": "500ms", "iterations-limit": 3},
	"beacon": map[string]any{"beacon-rounds-number": 0},
	"post": map[string]any{
		"post-labels-per-unit": unitBytes / post.LabelSize, "post-min-numunits": 1, "post-max-numunits": 16,
	},
	"smeshing": map[string]any{"smeshing-opts": map[string]any{
		"smeshing-opts-numunits": 2, "smeshing-opts-maxfilesize": fileBytes,
		"smeshing-opts-scrypt": map[string]any{"n": 2},
	}},
}

// site is a node with all that its fault needs.
type site struct {
	*testing.T
	harness.Waiter
	cli  harness.CLI
	node *harness.Node
	api  pb.NodeServiceClient
	// disk has the node's own PoST data, and is mounted at bay.
	disk    *smalldisk.Disk
	bay     string
	unmount func()

	// The following are set only by the functions that prepare them.
	poet           *poetProxy
	system         *smalldisk.Disk
	nats           *harness.NATS
	postgres       *harness.Postgres
	worker, peer   *harness.Node
	clock          *harness.Clock
	workerListener string
	poetListener   string
	// diskRoot has no disk at first.
	diskRoot string
}

// starting lets one site start at a time, so that the first PoET round of each is not spent on the starts of others.
var starting sync.Mutex

// newSite starts a node, after prepare has changed it, and waits for its first ATXs.
func newSite(t *testing.T, prepare func(*site)) *site {
	s := &site{T: t, disk: smalldisk.New(t, diskMiB), bay: t.TempDir()}
	s.Waiter = harness.Waiter{Test: t, Interval: poll, Timeout: patience}
	s.Describe = func() string { return describe(s.status()) }
	s.unmount = s.disk.Bind(s.bay)
	s.start(prepare)
	s.cli = harness.CLI{T: t, DataDir: s.node.Dir}
	s.api = pb.NewNodeServiceClient(s.node.Operator())
	s.Await("all identities have an ATX", func() bool {
		all, err := s.api.ListIdentities(s.Context(), new(pb.ListIdentitiesRequest))
		lacksATX := func(i *pb.Identity) bool { return i.LastAtx == nil }
		return err == nil && len(all.Identities) > 0 && !slices.ContainsFunc(all.Identities, lacksATX)
	})
	return s
}

func (s *site) start(prepare func(*site)) {
	starting.Lock()
	defer starting.Unlock()
	prepare(s)
	s.diskRoot = s.TempDir()
	s.node.Args = append(s.node.Args, "--disk", "own="+s.bay, "--disk-root", s.diskRoot,
		"--grpc-private-listener", porttest.Reserve(s.T)) // it stays the same after a restart
	s.node.Start()
}

// standalone is a network of one node with two identities, and with its own PoET.
func standalone(s *site) {
	s.node = harness.NewStandalone(s.T, s.standaloneFlags()...)
}

func (s *site) standaloneFlags() []string {
	s.poetListener = porttest.Reserve(s.T)
	return []string{
		"--config", harness.ConfigFile(s.T, parameters), "--identities", "2", "--poet-listener", s.poetListener,
	}
}

func poetServers(url string) string { return fmt.Sprintf(`[{"address": %q}]`, url) }

// withForeignPoet is standalone with the PoET of another operator, which it reaches through a proxy.
func withForeignPoet(s *site) {
	params := network.Standalone()
	params.LayersPerEpoch, params.LayerDuration = layersPerEpoch, layer
	params.Poet.PhaseShift, params.Poet.CycleGap = 50*time.Second, 58*time.Second
	params.Genesis.Time = time.Now().Add(layer).Truncate(time.Second).UTC()
	poet := harness.NewPoET(s.T, params)
	poet.Start()
	s.poet = newPoetProxy(s.T, strings.TrimPrefix(poet.URL(), "http://"))
	standalone(s)
	s.node.Args = append(s.node.Args, "--poet-listener", "", "--poet-servers", poetServers(s.poet.url()),
		"--genesis-time", params.Genesis.Time.Format(time.RFC3339))
}

// withServers is standalone with an external NATS and an external Postgres.
func withServers(s *site) {
	s.node, s.nats, s.postgres = harness.NewWithServers(s.T, s.standaloneFlags()...)
}

// withSystemDisk is standalone with its data directory on a disk of its own.
func withSystemDisk(s *site) {
	standalone(s)
	s.system = smalldisk.New(s.T, 4096)
	s.system.Bind(filepath.Dir(s.node.Dir))
}

// withWorkerListener is standalone, and admits storage workers.
func withWorkerListener(s *site) {
	standalone(s)
	s.workerListener = porttest.Reserve(s.T)
	s.node.Args = append(s.node.Args, "--worker-listener", s.workerListener, "--copy-listener", "127.0.0.1:0")
}

// withPeer is a member of a network, whose founder has the PoET and most of the weight.
func withPeer(s *site) {
	dir := harness.DataDir(s.T)
	files := filepath.Join(dir, "network")
	config := filepath.Join(files, "config.json")
	p2p, poet, bootstrap := porttest.Reserve(s.T), porttest.Reserve(s.T), porttest.Reserve(s.T)
	joined := maps.Clone(parameters)
	joined["preset"] = "fastnet"
	joined["syncer"] = map[string]any{"gossipduration": "1s", "interval": "1400ms"}
	harness.Stdout(s.T, "network", "create", "--yes", "--name", "faults", "--out", files,
		"--config", harness.ConfigFile(s.T, joined), "--genesis-time", "1s", "--bootnode", p2p,
		"--phase-shift", "50s", "--cycle-gap", "48s", "--grace-period", "45s",
		"--bootstrap-url", "http://"+bootstrap, "--poet", "name=main,url=http://"+poet)

	s.peer = harness.NewNode(s.T, filepath.Join(dir, "peer"))
	s.peer.Args = append(harness.MemberArgs(config, s.peer.Dir, p2p), "--smeshing-opts-numunits", "4",
		"--p2p-key-file", filepath.Join(files, "keys", "bootnode-0.key"), "--bootstrap-listener", bootstrap,
		"--poet-key-file", filepath.Join(files, "keys", "poet-main.key"), "--poet-listener", poet)
	s.peer.Start()

	s.node = harness.NewNode(s.T, filepath.Join(dir, "node"))
	key, err := age.GenerateX25519Identity() // in a launched network, a node without backups has a problem
	require.NoError(s, err)
	s.node.Args = append(harness.MemberArgs(config, s.node.Dir, porttest.Reserve(s.T)), "--smeshing-opts-numunits", "1",
		"--backup-destination", smalldisk.New(s.T, diskMiB).Dir, "--backup-recipients", key.Recipient().String())
	s.clock = harness.NewClock(s.T)
	s.node.Env = []string{s.clock.Env}
}

// addWorker joins a storage worker with a disk, and gives it an identity.
func (s *site) addWorker(flags ...string) {
	command := strings.Fields(harness.Stdout(s.T, "worker", "invite", "rack", "--data-dir", s.node.Dir))
	s.worker = harness.NewNode(s.T, filepath.Join(s.TempDir(), "worker"), slices.Concat(command[1:], flags, []string{
		"--disk", "bay=" + smalldisk.New(s.T, diskMiB).Dir, "--metrics-listener", "127.0.0.1:0",
	})...)
	s.worker.Launch()
	s.Await("the new disk is known", func() bool { return strings.Contains(s.cli.Run("disk", "list"), "rack:bay") })
	s.cli.Run("identity", "create", "remote.key", "--placement", "rack")
	s.Await("the worker's identity has its data", func() bool {
		return s.identity("remote.key").GetStorage().GetComplete()
	})
}

// identity returns nil if the node does not have it, or does not reply.
func (s *site) identity(name string) *pb.Identity {
	all, _ := s.api.ListIdentities(s.Context(), new(pb.ListIdentitiesRequest))
	for _, identity := range all.GetIdentities() {
		if identity.Name == name {
			return identity
		}
	}
	return nil
}

// firstIdentity returns the name of an identity that the node has had from its start.
func (s *site) firstIdentity() string {
	keys, err := filepath.Glob(filepath.Join(s.node.Dir, "identities", "*.key"))
	require.NoError(s, err)
	return filepath.Base(keys[0])
}

// labelFile returns a file of labels on the node's own disk, and the name of its identity.
func (s *site) labelFile() (path, identity string) {
	identity = s.firstIdentity()
	pattern := filepath.Join(s.bay, s.identity(identity).Id+"*", "postdata_1.bin")
	found, err := filepath.Glob(pattern)
	require.NoError(s, err)
	require.Len(s, found, 1, pattern)
	return found[0], identity
}

// restart stops the node, and starts it with further flags, which replace earlier ones. undo restarts it without them.
func (s *site) restart(flags ...string) (undo func()) {
	before := s.node.Args
	s.node.Interrupt()
	s.node.Args = slices.Concat(before, flags)
	s.node.Start()
	return func() {
		s.node.Interrupt()
		s.node.Args = before
		s.node.Start()
	}
}

// whileStopped changes something while the node does not run.
func (s *site) whileStopped(change func()) {
	s.node.Interrupt()
	change()
	s.node.Start()
}
