package accidents

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/store/postgres"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/test/harness"
)

// cluster is a farm whose node runs on two machines, with external servers. Each machine is a process with all services
// and a directory of its own, and the machines are each other's peers.
type cluster struct {
	*farm
	server   *postgres.Server
	nats     *harness.NATS
	machines [2]machine
	// database is the name of the database that the node should use.
	database string
	uplink   *uplink
}

type machine struct {
	dir, listen, address string
	process              *harness.Process
}

func (w *world) newCluster() *cluster {
	t := w.t
	c := &cluster{farm: w.newFarm(1, 1), nats: harness.StartNATS(t, nil), uplink: w.newUplink(t)}
	c.uplink.up.Store(true)
	c.server = storetest.Server(t, t.TempDir(), map[string]string{"max_connections": "300", "fsync": "off"})
	c.database = c.server.Database()
	harness.Stdout(t, "migrate", "--database", c.server.URL(c.database))
	for i := range c.machines {
		m := &c.machines[i]
		m.dir = c.newDir()
		m.listen, m.address = newHost(t, m.dir)
	}
	harness.Stdout(t, "identity", "create", "--count", "2", "--data-dir", c.machines[0].dir)
	var err error
	c.keys, err = keyfile.Load(filepath.Join(c.machines[0].dir, keyfile.Dir))
	require.NoError(t, err)
	for _, key := range c.keys {
		require.NoError(t, keyfile.Store(filepath.Join(c.machines[1].dir, keyfile.Dir), key))
	}
	t.Cleanup(c.printLogsIfFailed)
	c.startMachines()
	return c
}

func (c *cluster) logFile(i int) string {
	return filepath.Join(c.home, fmt.Sprint("machine", i, ".log"))
}

func (c *cluster) logOf(i int) string {
	log, _ := os.ReadFile(c.logFile(i))
	return string(log)
}

func (c *cluster) printLogsIfFailed() {
	for i := range c.machines {
		if log := c.logOf(i); c.t.Failed() {
			c.t.Logf("machine %d:\n%s", i, log[max(0, len(log)-20_000):])
		}
	}
}

// startMachines starts the first machine first, because only its journal knows that the keys are new.
func (c *cluster) startMachines() {
	for i := range c.machines {
		c.startMachine(i, c.database)
		c.awaitLog(i, "services started")
	}
}

func (c *cluster) startMachine(i int, database string) {
	m := &c.machines[i]
	targets := "gossip,activation,state,consensus"
	if i == 0 {
		targets += ",post-worker"
	}
	args := append(c.w.run(c.w.configBehind(c.t, c.uplink, c.machines[1-i].address), m.dir, m.listen),
		"--target", targets, "--name", fmt.Sprint("machine", i), "--coinbase", c.w.newCoinbase(),
		"--smeshing-opts-numunits", "1", "--database", storetest.Services(c.t, c.server.URL(database)))
	log, err := os.Create(c.logFile(i))
	require.NoError(c.t, err)
	defer log.Close()
	cmd := harness.Command(c.t, append(args, c.nats.Flags()...)...)
	cmd.Stderr = log
	m.process = harness.Start(c.t, cmd)
}

func (c *cluster) awaitLog(i int, text string) {
	c.t.Helper()
	require.Eventually(c.t, func() bool { return strings.Contains(c.logOf(i), text) }, time.Minute,
		100*time.Millisecond, text)
}

func (c *cluster) stopMachines() {
	for i := range c.machines {
		require.NoError(c.t, c.machines[i].process.Interrupt())
	}
}

// copyDatabase returns the name of a copy, which has other tables, as a restored dump has. The node must be stopped.
func (c *cluster) copyDatabase() string {
	name := fmt.Sprint("copy", c.rand.Uint32())
	admin := storetest.Open(c.t, c.server.URL("postgres"), "")
	_, err := admin.Exec(c.t.Context(), "CREATE DATABASE "+name+" TEMPLATE "+c.database)
	require.NoError(c.t, err)
	harness.Stdout(c.t, "migrate", "--database", c.server.URL(name))
	return name
}

// awaitATXs waits until each identity has published in an epoch or later.
func (c *cluster) awaitATXs(epoch wire.EpochID) {
	c.t.Helper()
	for _, key := range c.keys {
		require.Eventually(c.t, func() bool {
			return c.w.observer.Last(key.Key.NodeID()).PublishEpoch >= epoch || len(c.w.observer.Proofs()) > 0
		}, 4*c.w.period, 100*time.Millisecond, "an ATX in epoch %d", epoch)
	}
	c.w.requireNoProof(c.t)
}

// Each of these has cancelled identities in release 0.2.0.
func TestKnownFaultsOfReplicas(t *testing.T) {
	t.Parallel()
	t.Run("replicas are restored, and have only each other until the uplink comes", func(t *testing.T) {
		w := newWorld(t, 16) // long enough for a restore and a start
		c := w.newCluster()
		c.awaitATXs(1)
		w.pass(w.period/2 + layer) // the identities have registered
		c.stopMachines()
		dump := c.copyDatabase()
		for _, m := range c.machines {
			c.shell("cp", "-a", filepath.Join(m.dir, keyfile.Dir), m.dir+".keys")
		}
		c.startMachines()
		lost := w.epoch() + 1
		c.awaitATXs(lost)

		c.stopMachines()
		c.database = dump
		for i := range c.machines {
			m := &c.machines[i]
			m.listen, m.address = newHost(t, m.dir) // the old one has the addresses of earlier peers
			require.NoError(t, os.RemoveAll(filepath.Join(m.dir, keyfile.Dir)))
			c.shell("mv", m.dir+".keys", filepath.Join(m.dir, keyfile.Dir))
		}
		harness.Stdout(t, "identity", "resume", "--all", "--yes", "--data-dir", c.machines[0].dir,
			"--config", w.config, "--database", c.server.URL(dump))
		c.uplink.up.Store(false)
		c.startMachines()
		w.passLayers(layersToSign + 2)
		w.requireNoProof(t)
		c.uplink.up.Store(true)
		c.awaitATXs(lost + 1)
	})
	t.Run("the database moves, and one replica after the other", func(t *testing.T) {
		w := newWorld(t, 8)
		c := w.newCluster()
		c.awaitATXs(1)
		c.stopMachines()
		moved := c.copyDatabase()
		c.startMachines()
		require.NoError(t, c.machines[1].process.Interrupt())
		c.startMachine(1, moved)
		c.awaitATXs(w.epoch() + 2)
		require.Contains(t, c.logOf(1), "different databases")

		// This is what docs/operations/external-servers.md says.
		c.stopMachines()
		c.database = c.copyDatabase()
		c.startMachines()
		c.awaitATXs(w.epoch() + 1)
	})
}
