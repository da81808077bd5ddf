package chaos

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/store/postgres"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// cluster is a farm whose node runs on two machines, with external servers. Each machine is one process with a
// directory of its own, and the machines are each other's peers. Only the first has the PoST data and its worker.
type cluster struct {
	*farm
	server   *postgres.Server
	nats     *harness.NATS
	machines [2]machine
	// database is the name of the database that the node should use, and dump the name of its backup.
	database, dump string
	uplink         *uplink
}

type machine struct {
	dir, listen, address, config string
	// process is nil while it is stopped.
	process *harness.Process
}

// keysBackup is a copy of the directory with the keys and their signing records.
func (m *machine) keysBackup() string { return m.dir + ".keys" }

// launch is what a machine starts with.
type launch struct {
	database string
	nats     *harness.NATS
	env      []string
	// hasPostData gives the second machine a worker too.
	hasPostData bool
}

func (w *world) newCluster() *cluster {
	t := w.t
	c := &cluster{farm: w.newFarm(*seed, 0), nats: harness.StartNATS(t, nil), uplink: w.newUplink(t)}
	c.uplink.up.Store(true)
	c.server = storetest.Server(t, t.TempDir(), map[string]string{"max_connections": "300", "fsync": "off"})
	c.database = c.server.Database()
	harness.Stdout(t, "node", "migrate", "--database", c.server.URL(c.database))
	for i := range c.machines {
		c.machines[i].dir = c.newDir()
	}
	c.renewHosts()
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

// renewHosts makes the machines forget the addresses of their earlier peers.
func (c *cluster) renewHosts() {
	for i := range c.machines {
		m := &c.machines[i]
		m.listen, m.address = newHost(c.t, m.dir)
	}
	for i := range c.machines {
		c.machines[i].config = c.w.configBehind(c.t, c.uplink, c.machines[1-i].address)
	}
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

// startMachines starts those that do not run, in their order. Only the first journal knows that the keys are new.
func (c *cluster) startMachines() {
	for i := range c.machines {
		if c.machines[i].process == nil {
			c.startMachine(i, launch{database: c.database, nats: c.nats})
			c.awaitLog(i, "services started")
		}
	}
}

func (c *cluster) startMachine(i int, with launch) {
	m := &c.machines[i]
	targets := "gossip,activation,state,consensus"
	if i == 0 || with.hasPostData {
		targets += ",post-worker"
	}
	args := append(harness.MemberArgs(m.config, m.dir, m.listen),
		"--target", targets, "--name", fmt.Sprint("machine", i), "--coinbase", c.w.newCoinbase(),
		"--smeshing-opts-numunits", "1", "--database", storetest.Services(c.t, c.server.URL(with.database)))
	log, err := os.Create(c.logFile(i))
	require.NoError(c.t, err)
	defer log.Close()
	cmd := harness.CommandOf(c.t, c.w.binary, append(args, with.nats.Flags()...)...)
	cmd.Env = append(cmd.Env, with.env...)
	cmd.Stderr = log
	m.process = harness.Start(c.t, cmd)
}

func (c *cluster) awaitLog(i int, text string) {
	c.t.Helper()
	waiter := harness.Waiter{Test: c.t, Timeout: time.Minute, Interval: 100 * time.Millisecond}
	waiter.Await("the log has "+text, func() bool { return strings.Contains(c.logOf(i), text) })
}

func (c *cluster) stopMachine(i int) {
	if m := &c.machines[i]; m.process != nil {
		require.NoError(c.t, m.process.Interrupt())
		m.process = nil
	}
}

func (c *cluster) stopMachines() {
	for i := range c.machines {
		c.stopMachine(i)
	}
}

// administer runs a statement about whole databases.
func (c *cluster) administer(statement string) {
	admin := storetest.Open(c.t, c.server.URL("postgres"), "")
	defer admin.Close()
	_, err := admin.Exec(c.t.Context(), statement)
	require.NoError(c.t, err)
}

// copyDatabase returns the name of a copy, which has other tables, as a restored dump has. No process may use source.
func (c *cluster) copyDatabase(source string) string {
	name := fmt.Sprint("copy", c.rand.Uint32())
	c.administer("CREATE DATABASE " + name + " TEMPLATE " + source)
	harness.Stdout(c.t, "node", "migrate", "--database", c.server.URL(name))
	return name
}

func (c *cluster) dropDatabase(name string) { c.administer("DROP DATABASE " + name + " WITH (FORCE)") }

// replaceDatabase stops the node, and gives it a copy of a database.
func (c *cluster) replaceDatabase(source string) {
	c.stopMachines()
	old := c.database
	c.database = c.copyDatabase(source)
	c.dropDatabase(old)
}

func (c *cluster) hasHaltedIdentities(database string) (halted bool) {
	db := storetest.Open(c.t, c.server.URL(database), "")
	defer db.Close()
	const query = "SELECT EXISTS (SELECT FROM activation.signing_records WHERE state = 'halted')"
	require.NoError(c.t, db.QueryRow(c.t.Context(), query).Scan(&halted))
	return halted
}

func (c *cluster) resume() {
	c.stopMachines()
	harness.Stdout(c.t, "identity", "resume", "--all", "--yes", "--data-dir", c.machines[0].dir,
		"--config", c.w.config, "--database", c.server.URL(c.database))
}

// settle follows the node's advice until each identity has published in a later epoch.
func (c *cluster) settle() {
	c.t.Helper()
	since := c.w.epoch()
	hasNotPublished := func(key keyfile.Identity) bool {
		return c.w.observer.Last(key.Key.NodeID()).PublishEpoch <= since
	}
	c.startMachines()
	c.w.awaitIdentities(c.t, "publish", nil, func() bool {
		if c.hasHaltedIdentities(c.database) {
			c.note("resume")
			c.resume()
			c.startMachines()
		}
		return !slices.ContainsFunc(c.keys, hasNotPublished)
	})
}

// awaitATXs waits until each identity has published in an epoch or later, and the founder has stored that ATX. The
// observer serves nothing, so no restored node could learn of an ATX that only the observer has.
func (c *cluster) awaitATXs(epoch wire.EpochID) {
	c.t.Helper()
	waiter := harness.Waiter{Test: c.t, Timeout: 4 * c.w.period, Interval: 100 * time.Millisecond}
	for _, key := range c.keys {
		waiter.Await(fmt.Sprintf("%s has an ATX in epoch %d", key.Name, epoch), func() bool {
			if len(c.w.observer.Proofs()) > 0 {
				return true
			}
			id := key.Key.NodeID()
			last := c.w.observer.Last(id).PublishEpoch
			return last >= epoch && c.w.founder.SmeshersIn(uint32(last))[string(id[:])] > 0
		})
	}
	c.w.requireNoProof(c.t)
}
