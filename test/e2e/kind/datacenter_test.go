//go:build !kind || kind_datacenter

package kind

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// TestDatacenter takes the node of the guide to production through the loss of a machine and of its servers, and
// through a reinstall, to the retirement of its identities.
func TestDatacenter(t *testing.T) {
	f := openFarm(t)
	f.scenario(t, "Rewards", farm.firstRewards)
	f.scenario(t, "Signer", farm.frozenSigner)
	f.scenario(t, "NATS", farm.frozenNATS)
	f.scenario(t, "Postgres", farm.killedPrimary)
	f.scenario(t, "Reinstall", farm.reinstall)
	f.scenario(t, "Retire", farm.retire)
}

func (f farm) firstRewards(t *testing.T) {
	f.requireGPUWorkers(t, f.storagePod(f.firstServer))
	f.awaitNoPods("smeshery.io/pool")
	f.awaitHelmTest()
	f.awaitRewards()
}

func (f farm) frozenSigner(t *testing.T) {
	f.moveSignerToSecondServer()
	survivor := f.replicaOn(f.firstServer, "activation")
	total := len(f.identities())
	withDisks := ids(f.identities(on(f.firstServer)))
	_, epoch := f.awaitRegistration(withDisks[0])
	first := f.status().Layer

	thaw := f.freeze(t)
	took := f.await("the other replica holds all identities", func() bool { return f.leases(survivor) == total })
	t.Logf("the failover took %v", took)
	f.awaitATXs(epoch, on(f.firstServer))
	f.awaitRewards(on(f.firstServer))
	missed := f.missedLayers(first)
	thaw()

	for _, id := range withDisks {
		require.Contains(t, f.publishEpochs(id, epoch), epoch, "the machine has cost an ATX")
	}
	if !isBusyMachine() {
		const advice = "on a machine that is not idle, set BUSY_MACHINE=1"
		require.LessOrEqual(t, took, 30*time.Second, advice)
		require.LessOrEqual(t, len(missed), 3, "more layers than begin in 30 seconds; "+advice)
	}
	f.awaitReady()
}

// The names of the replicas decide which holds an identity, and a new pod of the first replica has another name.
func (f farm) moveSignerToSecondServer() {
	f.await("the second server signs", func() bool {
		f.awaitReady()
		f.awaitCopiesOfKeys()
		f.awaitRewards() // the replicas have divided the identities by then
		if f.leases(f.replicaOn(f.secondServer, "activation")) > 0 {
			return true
		}
		f.kubectl("delete", "pod", "-l", componentLabel+"=activation,!smeshery.io/keys")
		return false
	})
}

func (f farm) frozenNATS(t *testing.T) {
	f.awaitReason(workerPool, "Ready")
	server := f.pod("node-nats-server-0")
	require.NoError(t, f.signal(server, "SIGSTOP"))
	defer f.signal(server, "SIGCONT")
	f.awaitRewards()
	f.awaitReason(workerPool, "Ready") // the other servers carry all messages
	require.NoError(t, f.signal(server, "SIGKILL"))
	f.awaitReason(workerPool, "Ready")
}

func (f farm) killedPrimary(t *testing.T) {
	old := f.primary()
	require.NoError(t, f.signal(f.pod(old), "SIGKILL"))
	f.kubectl("delete", "pod", old, "--wait=false")
	f.awaitReason(workerPool, "NodeUnavailable")
	f.awaitReason(workerPool, "Ready")
	require.NotEqual(t, old, f.primary(), "expected a failover")
	f.awaitRewards()
}

func (f farm) reinstall(*testing.T) {
	values := f.write("farm/installed.yaml", f.helm("get", "values", f.release, "--output=yaml"))
	f.helm("uninstall", f.release)
	f.awaitNoPods(f.selector())
	f.helm("install", f.release, chart, "--values="+values)
	f.awaitReady()
	f.awaitATXs(f.status().Epoch + 1)
}

// Removing the resources and the label deletes no labels and no key.
func (f farm) retire(t *testing.T) {
	labels := f.labels()
	require.Contains(t, labels, "postdata_0.bin")
	f.kubectl("delete", identitySet)
	f.kubectl("wait", "--for=delete", "identity/farm-0", "--timeout=2m")
	f.kubectl("label", "node", f.firstServer, "smeshery.io/storage-")
	f.awaitNoPods("smeshery.io/storage-worker=" + f.firstServer)
	f.kubectl("delete", storagePool)
	f.awaitNoPods("smeshery.io/role=storage")
	f.keys().kubectl("get", "secret/farm-0-key", "secret/farm-0-records")
	require.Equal(t, labels, f.labels())
}
