package chaos

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// faultsOfReplicas are what the sequence of a cluster is generated from. Each begins with running machines, and may
// leave them stopped.
var faultsOfReplicas = []struct {
	name   string
	inject func(*cluster)
}{
	{"crash of one machine", func(c *cluster) { c.crash(c.randomMachine()) }},
	{"crash of both machines", func(c *cluster) { c.crash(0); c.crash(1) }},
	{"back up", (*cluster).backUp},
	{"restore the database", func(c *cluster) { c.replaceDatabase(c.dump) }},
	{"restore the keys of one machine", func(c *cluster) { c.restoreKeys(c.randomMachine()) }},
	{"restore all, with a late uplink", (*cluster).restoreWithLateUplink},
	{"move the database", (*cluster).moveDatabase},
	{"move one machine to a copy of the database", func(c *cluster) { c.moveOneMachine(c.nats) }},
	{"move one machine to a copy of the database, and to another NATS", (*cluster).moveOneMachineToOtherServers},
	{"run one machine with a wrong clock", (*cluster).runWithWrongClock},
}

func (c *cluster) randomMachine() int { return c.rand.IntN(len(c.machines)) }

func (c *cluster) crash(i int) {
	require.NoError(c.t, c.machines[i].process.Kill())
	c.machines[i].process = nil
}

func (c *cluster) backUp() {
	c.stopMachines()
	if c.dump != "" {
		c.dropDatabase(c.dump)
	}
	c.dump = c.copyDatabase(c.database)
	for _, m := range c.machines {
		require.NoError(c.t, os.RemoveAll(m.keysBackup()))
		harness.Shell(c.t, `cp -a "$@"`, filepath.Join(m.dir, keyfile.Dir), m.keysBackup())
	}
}

func (c *cluster) restoreKeys(i int) {
	c.stopMachine(i)
	m := &c.machines[i]
	require.NoError(c.t, os.RemoveAll(filepath.Join(m.dir, keyfile.Dir)))
	harness.Shell(c.t, `cp -a "$@"`, m.keysBackup(), filepath.Join(m.dir, keyfile.Dir))
}

// restoreWithLateUplink follows docs/operations/backups.md. The machines have only each other until the identities have
// had the time to listen, and to sign.
func (c *cluster) restoreWithLateUplink() {
	c.replaceDatabase(c.dump)
	for i := range c.machines {
		c.restoreKeys(i)
	}
	c.renewHosts()
	c.resume()
	c.uplink.up.Store(false)
	c.startMachines()
	c.w.passLayers(layersToSign + 2)
	c.w.requireNoProof(c.t)
	c.uplink.up.Store(true)
}

// moveDatabase follows docs/operations/external-servers.md.
func (c *cluster) moveDatabase() { c.replaceDatabase(c.database) }

// moveOneMachine begins a rolling restart onto a copy of the database by mistake. The operator gives up after the
// second machine has had its chance to publish, register and vote.
func (c *cluster) moveOneMachine(nats *harness.NATS) {
	c.stopMachines()
	moved := c.copyDatabase(c.database)
	// A worker proves only for the queue that it is connected to, so a second ATX needs a second copy of the data. If
	// the machines share no server, nothing could prevent that ATX.
	sharesNATS := nats == c.nats
	if sharesNATS {
		postData := filepath.Join(c.machines[1].dir, "post")
		harness.Shell(c.t, `cp -a "$@"`, filepath.Join(c.machines[0].dir, "post"), postData)
		defer func() { require.NoError(c.t, os.RemoveAll(postData)) }()
	}
	c.startMachine(0, launch{database: c.database, nats: c.nats})
	c.awaitLog(0, "services started")
	c.startMachine(1, launch{database: moved, nats: nats, hasPostData: sharesNATS})
	c.w.awaitNextEpoch()
	c.w.awaitNextEpoch()
	c.w.awaitMoment(c.w.period - layer)
	c.stopMachine(1)
	if !sharesNATS {
		require.True(c.t, c.hasHaltedIdentities(moved))
	}
	c.dropDatabase(moved)
}

func (c *cluster) moveOneMachineToOtherServers() {
	other := harness.StartNATS(c.t, nil)
	defer other.Stop()
	c.moveOneMachine(other)
}

func (c *cluster) runWithWrongClock() {
	i := c.randomMachine()
	c.stopMachine(i)
	clock := harness.NewClock(c.t)
	clock.Shift(c.randomClockShift())
	c.startMachine(i, launch{database: c.database, nats: c.nats, env: []string{clock.Env}})
	c.w.passLayers(layersToSign)
	c.stopMachine(i)
}

// sequence injects up to three random faults.
func (c *cluster) sequence() {
	for range 1 + c.rand.IntN(3) {
		c.startMachines()
		c.w.awaitMoment(c.randomMoment())
		fault := faultsOfReplicas[c.rand.IntN(len(faultsOfReplicas))]
		c.note("%s", fault.name)
		fault.inject(c)
	}
	c.settle()
}

// sequencesOfReplicas is their number for each of the rounds. They run one after the other.
const sequencesOfReplicas = 2

func TestSequencesOfReplicas(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 4)
	c := w.newCluster()
	c.settle()
	w.awaitMoment(c.randomMoment())
	c.backUp()
	for range *rounds * sequencesOfReplicas {
		c.sequence()
		c.note("sequence passed")
	}
	w.founder.RequireNoneMalicious()
	w.requireNoProof(t)
}
