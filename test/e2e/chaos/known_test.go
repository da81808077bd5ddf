package chaos

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/pkg/wire"
)

// scenario is a known way to cancel the identities of a node that lacks a protection.
type scenario struct {
	name           string
	layersPerEpoch int
	run            func(*world)
	// proof is a part of what the observer reports if the protection is missing.
	proof string
}

const (
	shortEpoch = 8
	// longEpoch has enough layers for a restore and a start within its first half. After that, a restored node drops
	// its challenge as expired, and could not sign twice even without the protections.
	longEpoch = 24
)

// faultsOfHistory need a node that respects the ATXs that its identities have published.
var faultsOfHistory = []scenario{
	{"a backup from before the ATX is restored in its epoch", longEpoch, restoreInSameEpoch, "two ATXs in epoch"},
	{"the state of a restart lacks the last ATX", shortEpoch, restartWithoutLastATX, "two ATXs on"},
	{"a restart has a harder proof of work", shortEpoch, restartWithHarderWork, "an invalid PoST proof"},
}

// faultsOfEvidence need a node that takes no peer for the network, and no database for the only one, without evidence.
var faultsOfEvidence = []scenario{
	{"a node is restored beside a stale peer", longEpoch, restoreWithStalePeer, "two ATXs"},
	{"a scheduled backup is restored beside a stale peer", longEpoch, restoreScheduledWithStalePeer, "two ATXs"},
	{"replicas are restored, and have only each other until the uplink comes", longEpoch, restoreReplicas, "two ATXs"},
	{"the database moves, and one replica after the other", longEpoch, moveReplicasInTurn, "has signed two"},
}

func TestKnownFaults(t *testing.T) {
	t.Parallel()
	for _, s := range slices.Concat(faultsOfHistory, faultsOfEvidence) {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, s.layersPerEpoch)
			s.run(w)
			w.requireNoProof(t)
		})
	}
}

func restoreInSameEpoch(w *world) {
	f := w.newFarm(1, 1)
	f.await("register", func(_ wire.NodeID, i *pb.Identity) bool {
		return i.State == pb.IdentityState_waiting_for_poet
	})
	f.backUp()
	f.await("publish", func(id wire.NodeID, _ *pb.Identity) bool { return w.observer.Last(id).PublishEpoch > 0 })
	w.awaitMoment(9 * time.Second) // until peers no longer offer the ATXs by gossip
	f.restore()
	f.settle()
}

func restartWithoutLastATX(w *world) {
	f, state := w.withHistory()
	f.settle()
	f.move()
	w.restart(state, false)
	f.settle()
}

func restartWithHarderWork(w *world) {
	f, state := w.withHistory()
	f.stop()
	w.restart(state, true)
}

// withHistory returns a farm that has earned rewards, and the state of the network.
func (w *world) withHistory() (*farm, string) {
	f := w.newFarm(1, 1)
	f.await("earn", func(_ wire.NodeID, i *pb.Identity) bool { return i.LastReward != nil })
	w.awaitMoment(w.period - 4*time.Second)
	return f, w.snapshot(w.t)
}

// awaitEndOfRegistration waits until the PoET's round is about to begin. A later backup could already contain the next
// ATX, which a restored node would only publish again.
func (w *world) awaitEndOfRegistration() { w.awaitMoment(w.period/2 - time.Second) }

func restoreWithStalePeer(w *world) {
	f := w.newFarm(1, 1)
	f.settle()
	w.awaitEndOfRegistration()
	f.backUp()
	f.settle()
	f.restoreBesideStalePeer()
	f.settle()
}

func restoreReplicas(w *world) {
	c := w.newCluster()
	c.awaitATXs(1)
	w.awaitEndOfRegistration()
	c.backUp()
	c.startMachines()
	lost := w.epoch() + 1
	c.awaitATXs(lost)
	c.restoreWithLateUplink()
	c.awaitATXs(lost + 1)
}

func moveReplicasInTurn(w *world) {
	c := w.newCluster()
	c.awaitATXs(1)
	// Each machine makes the next proof itself, so both have another ATX when the next epoch begins. They must sign at
	// the same moment, because a machine that has seen the other's ATX halts first.
	w.awaitEndOfRegistration()
	c.moveOneMachine(c.nats)
	w.requireNoProof(w.t)
	require.Contains(w.t, c.logOf(1), "different databases")

	c.moveDatabase()
	c.startMachines()
	c.awaitATXs(w.epoch() + 1)
}
