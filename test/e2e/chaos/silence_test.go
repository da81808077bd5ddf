package chaos

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// The wait for evidence must not stop a network in which others have fallen silent. The founder has at least six times
// the weight of the farm.
func TestSilence(t *testing.T) {
	t.Parallel()
	t.Run("the node with most of the weight restarts, and loses no epoch", func(t *testing.T) {
		t.Parallel()
		w, f := withVotingFarm(t)
		silence(t, f.node)
		w.founder.Interrupt()
		w.founder.Start()
		keys, err := keyfile.Load(filepath.Join(w.founder.Dir, keyfile.Dir))
		require.NoError(t, err)
		w.requireSigning(keys)
	})
	t.Run("a small node restarts, and loses no epoch", func(t *testing.T) {
		t.Parallel()
		w, f := withVotingFarm(t)
		silence(t, w.founder)
		f.crash()
		f.start()
		w.requireSigning(f.keys)
	})
	t.Run("a restored node waits until its operator confirms", func(t *testing.T) {
		t.Parallel()
		w, f := withVotingFarm(t)
		f.backUp()
		silence(t, w.founder)
		w.passLayers(3) // the last ballots are no evidence any more
		f.restore()
		before := w.observer.Counts()[contract.TopicProposal]
		f.start()
		f.awaitProblem("EvidenceMissing")
		w.passLayers(layersToSign)
		require.Equal(t, before, w.observer.Counts()[contract.TopicProposal])

		f.stop()
		f.command("identity", "resume", "--all", "--network-stopped", "--yes")
		f.settle()
	})
}

// withVotingFarm returns a network in which a farm earns. The identities have just registered, and the PoET has its
// proof.
func withVotingFarm(t *testing.T) (*world, *farm) {
	w := newWorld(t, 12)
	f := w.newFarm(1, 1)
	f.await("earn", func(_ wire.NodeID, i *pb.Identity) bool { return i.LastReward != nil })
	w.awaitMoment(w.period/2 + layer)
	return w, f
}

// silence restarts a node without its identities. It is still a peer, and the founder still runs the PoET.
func silence(t *testing.T, n *harness.Node) {
	n.Interrupt()
	require.NoError(t, os.RemoveAll(filepath.Join(n.Dir, keyfile.Dir)))
	n.Args = append(n.Args, "--smeshing-start=false", "--identities", "0")
	n.Start()
}

// requireSigning checks that some identities publish an ATX in each of the next two epochs, and that there are
// proposals in both. Nobody else signs.
func (w *world) requireSigning(keys []keyfile.Identity) {
	w.t.Helper()
	w.awaitNextEpoch()
	for range 2 {
		epoch := w.epoch()
		before := w.observer.Counts()[contract.TopicProposal]
		w.awaitNextEpoch()
		require.Greater(w.t, w.observer.Counts()[contract.TopicProposal], before, "proposals in epoch %d", epoch)
		for _, key := range keys {
			require.Equal(w.t, epoch, w.observer.Last(key.Key.NodeID()).PublishEpoch, "the last ATX of %s", key.Name)
		}
	}
	w.requireNoProof(w.t)
}

func (f *farm) awaitProblem(alert string) {
	f.t.Helper()
	api := pb.NewNodeServiceClient(f.node.Operator())
	waiter := harness.Waiter{Test: f.t, Timeout: time.Minute, Interval: time.Second}
	waiter.Await("the node reports "+alert, func() bool {
		status, _ := api.GetStatus(f.t.Context(), &pb.GetStatusRequest{})
		all := slices.Concat(status.GetProblems(), status.GetNotices())
		return slices.ContainsFunc(all, func(p *pb.Problem) bool { return p.Alert == alert })
	})
}
