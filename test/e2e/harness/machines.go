package harness

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Machines is a node on two machines, in a network with a real peer. Each machine is one process with all services, and
// NATS and Postgres are on neither. The layers and the number of identities are those of a Redundant node.
type Machines struct {
	// Peer has founded the network. It has the PoET, and two thirds of the weight.
	Peer    *Node
	Network network.Params
	// Identities are those of the node.
	Identities []keyfile.Identity

	t        *testing.T
	dir      string
	machines [2]*machine
	admin    *store.DB
	// uplink has the addresses of the peer's listeners.
	uplink struct{ p2p, poet, bootstrap string }
}

type machine struct {
	name, p2p, metrics string
	// group is the id by which the packet filter knows its process.
	group int
	clock *Clock
	// output is the pipe to its log. Nothing is read from it while reading is locked.
	output  *os.File
	reading sync.Mutex
}

// StartMachines starts a network with a number from 1 on that no other has. It needs root, and a network namespace of
// its own. The first machine starts first, and so leads all services.
func StartMachines(t *testing.T, number int) *Machines {
	t.Helper()
	requireOwnNetwork(t)
	Program(t)
	m := &Machines{t: t, dir: DataDir(t)}
	server := storetest.Server(t, t.TempDir(), map[string]string{"max_connections": "300", "fsync": "off"})
	database := server.URL(server.Database())
	Stdout(t, "node", "migrate", "--database", database)
	m.admin = storetest.Open(t, database, "")
	nats := StartNATS(t, nil)
	m.createIdentities()
	m.startPeer()
	for i := range m.machines {
		m.machines[i] = &machine{
			name: fmt.Sprint("machine", i), p2p: porttest.Reserve(t), metrics: porttest.Reserve(t),
			group: 1000 + 10*number + i, clock: NewClock(t),
		}
		m.start(m.machines[i], storetest.Services(t, database), nats)
	}
	return m
}

func (m *Machines) configFile() string { return filepath.Join(m.dir, "network", "config.json") }

func (m *Machines) createIdentities() {
	first := filepath.Join(m.dir, "machine0")
	Stdout(m.t, "identity", "create", "--count", strconv.Itoa(RedundantIdentities), "--data-dir", first)
	var err error
	m.Identities, err = keyfile.Load(filepath.Join(first, keyfile.Dir))
	require.NoError(m.t, err)
	for _, key := range m.Identities {
		require.NoError(m.t, keyfile.Store(filepath.Join(m.dir, "machine1", keyfile.Dir), key))
	}
}

// joined are the parameters of a network of Machines. It has so many slots that each identity has one in each layer.
var joined = map[string]any{
	"preset": "fastnet", "beacon": Patient["beacon"], "hare3": Patient["hare3"],
	"main": map[string]any{
		"layer-duration": RedundantLayer.String(), "layers-per-epoch": RedundantPerEpoch, "atx-grade-delay": "1s",
		"tick-size": 1, "layer-average-size": 300,
	},
	"post":   map[string]any{"post-min-numunits": 1, "post-max-numunits": peerUnits},
	"syncer": map[string]any{"gossipduration": "1s", "interval": "1400ms"},
}

const peerUnits = 2 * RedundantIdentities

// startPeer creates the network, and starts its founder. Identities fetch their PoET proofs from 2 to 42 seconds into
// an epoch, and register until 50 seconds. So a replica has the time to notice that it cannot, as it has on mainnet.
func (m *Machines) startPeer() {
	m.uplink.p2p = porttest.Reserve(m.t)
	m.uplink.poet = porttest.Reserve(m.t)
	m.uplink.bootstrap = porttest.Reserve(m.t)
	files := filepath.Dir(m.configFile())
	Stdout(m.t, "network", "create", "--yes", "--name", "machines", "--out", files, "--config", ConfigFile(m.t, joined),
		"--genesis-time", "1s", "--phase-shift", "50s", "--cycle-gap", "48s", "--grace-period", "45s",
		"--bootnode", m.uplink.p2p, "--bootstrap-url", "http://"+m.uplink.bootstrap,
		"--poet", "name=main,url=http://"+m.uplink.poet)
	cfg, _, err := config.Resolve(config.Input{Path: m.configFile()})
	require.NoError(m.t, err)
	m.Network, err = cfg.Params()
	require.NoError(m.t, err)

	m.Peer = NewNode(m.t, filepath.Join(m.dir, "peer"))
	m.Peer.Args = append(MemberArgs(m.configFile(), m.Peer.Dir, m.uplink.p2p),
		"--p2p-key-file", filepath.Join(files, "keys", "bootnode-0.key"), "--bootstrap-listener", m.uplink.bootstrap,
		"--poet-key-file", filepath.Join(files, "keys", "poet-main.key"), "--poet-listener", m.uplink.poet,
		"--smeshing-opts-numunits", strconv.Itoa(peerUnits),
		"--cycle-gap", "87s") // the PoET computes for three seconds, which leaves the cores to the other processes
	m.Peer.Start()
}

// start returns when the machine serves. Only the first one knows that the keys are new.
func (m *Machines) start(at *machine, database string, nats *NATS) {
	asGroup := []string{"--regid", strconv.Itoa(at.group), "--clear-groups", "--pdeathsig", "keep", Program(m.t)}
	cmd := command(m.t, "setpriv", slices.Concat(asGroup,
		MemberArgs(m.configFile(), filepath.Join(m.dir, at.name), at.p2p), nats.Flags(), []string{
			"--target", "gossip,activation,post-worker,state,consensus", "--name", at.name,
			"--database", database + "&application_name=" + at.name, "--metrics-listener", at.metrics,
			"--smeshing-opts-numunits", "1", "--smeshing-opts-datadir", filepath.Join(m.dir, "post"),
			"--allow-system-disk", "--coinbase", address.Text(m.Network.HRP, wire.Address{23: 7}),
		}))
	cmd.Env = append(cmd.Env, at.clock.Env)
	cmd.Stderr = m.openLog(at)
	Start(m.t, cmd)
	require.Eventually(m.t, func() bool { _, err := ReadPage(at.metrics, "readyz"); return err == nil },
		time.Minute, 100*time.Millisecond, "%s does not become ready", at.name)
}

// openLog returns the pipe for the output of a machine. The end of the log is printed if the test fails.
func (m *Machines) openLog(of *machine) *os.File {
	log, err := os.CreateTemp(m.dir, of.name+"-*.log")
	require.NoError(m.t, err)
	var pipe *os.File
	pipe, of.output, err = os.Pipe()
	require.NoError(m.t, err)
	var copying sync.WaitGroup
	copying.Go(func() { _, _ = io.Copy(lockedWriter{&of.reading, log}, pipe) })
	m.t.Cleanup(func() {
		_ = pipe.Close()
		_ = of.output.Close()
		copying.Wait()
		_ = log.Close()
		if m.t.Failed() {
			logEnd(m.t, log.Name(), 40_000)
		}
	})
	return of.output
}

// lockedWriter writes only while it holds a lock.
type lockedWriter struct {
	lock *sync.Mutex
	to   io.Writer
}

func (w lockedWriter) Write(b []byte) (int, error) {
	w.lock.Lock()
	defer w.lock.Unlock()
	return w.to.Write(b)
}
