package chaos

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/wire"
)

var (
	rounds = flag.Int("rounds", 2, "in how many rounds TestSequences draws; the network is restarted between them")
	farms  = flag.Uint64("farms", 3, "how many farms run side by side")
	each   = flag.Int64("sequences", 10, "how many sequences the farms share in a round")
	only   = flag.String("only", "", "draw only the accidents of farms whose names match this regular expression")
	seed   = flag.Uint64("seed", 1, "the seed of the sequences")
)

// together has all farms do something side by side. Their nodes are stopped afterwards.
func together(t *testing.T, name string, all []*farm, do func(*farm)) {
	var running sync.WaitGroup
	for i, f := range all {
		running.Go(func() {
			t.Run(fmt.Sprintf("%s/farm %d", name, i), func(t *testing.T) {
				f.t = t
				do(f)
				f.stop()
			})
		})
	}
	running.Wait()
	if t.Failed() {
		t.FailNow()
	}
}

// sequence draws up to three accidents.
func (f *farm) sequence() {
	// A backup from before a restart, or a key without a recent ATX, could be one of the cases that no node notices.
	for f.backup == "" || f.dir == "" {
		f.settle()
		if f.dir != "" {
			f.w.awaitMoment(f.anyMoment())
			f.backUp()
		}
	}
	f.mustNotHalt = true
	for range 1 + f.rand.IntN(3) {
		f.start()
		f.w.awaitMoment(f.anyMoment())
		drawn := f.anyAccident()
		f.note("%s", drawn.name)
		if slices.ContainsFunc(graveAccidents, func(a accident) bool { return a.name == drawn.name }) {
			f.mustNotHalt = false
		}
		drawn.happen(f)
	}
	f.settle()
	f.mustNotHalt = false
}

func (f *farm) anyAccident() accident {
	selected := regexp.MustCompile(*only)
	candidates := slices.Concat(ordinaryAccidents, graveAccidents)
	candidates = slices.DeleteFunc(candidates, func(a accident) bool { return !selected.MatchString(a.name) })
	require.NotEmpty(f.t, candidates, "-only selects no accident")
	return candidates[f.rand.IntN(len(candidates))]
}

// beforeRestart draws what an operator does with a stopped node of a network that has stopped.
func (f *farm) beforeRestart() {
	f.backup = ""
	switch f.rand.IntN(3) {
	case 0:
		f.note("move")
		f.move()
	case 1:
		f.note("lose the database")
		f.loseDatabase()
	}
}

func TestSequences(t *testing.T) {
	t.Parallel()
	w, random := newWorld(t, 4), rand.New(rand.NewPCG(*seed, 0))
	offerNewerPostgres(t)
	var all []*farm
	for i := range *farms {
		all = append(all, w.newFarm(*seed, i+1))
	}
	for round := range *rounds {
		if round > 0 {
			state := w.snapshot(t)
			if random.IntN(2) == 0 {
				together(t, "after the founder's state", all, (*farm).settle)
			}
			together(t, "before the restart", all, (*farm).beforeRestart)
			w.restart(state, random.IntN(2) == 0)
		}
		var begun atomic.Int64
		together(t, fmt.Sprint("round ", round), all, func(f *farm) {
			for begun.Add(1) <= *each {
				f.sequence()
				f.note("sequence passed")
			}
		})
		w.founder.RequireNoneMalicious()
	}
	w.observer.VerifyPosts(t, &w.params.Post)
	w.requireNoProof(t)
	counts := w.observer.Counts()
	t.Logf("%d sequences; messages: %v", int64(*rounds)**each, counts)
	for _, topic := range []contract.GossipTopic{contract.TopicATX, contract.TopicProposal, contract.TopicHare3} {
		require.Positive(t, counts[topic], "a network without messages of the topic %s proves nothing", topic)
	}
}

// Each of these has cancelled identities in release 0.1.0.
func TestKnownFaults(t *testing.T) {
	t.Parallel()
	t.Run("a backup from before the ATX is restored in its epoch", func(t *testing.T) {
		w := newWorld(t, 16) // long enough for a restore and a start
		f := w.newFarm(1, 1)
		f.await("register", func(_ wire.NodeID, i *pb.Identity) bool {
			return i.State == pb.IdentityState_waiting_for_poet
		})
		f.backUp()
		f.await("publish", func(id wire.NodeID, _ *pb.Identity) bool { return w.observer.Last(id).PublishEpoch > 0 })
		w.awaitMoment(9 * time.Second) // until peers no longer offer the ATXs by gossip
		f.restore()
		f.settle()
	})
	t.Run("the state of a restart lacks the last ATX", func(t *testing.T) {
		w, f, state := withHistory(t)
		f.settle()
		f.move()
		w.restart(state, false)
		f.settle()
	})
	t.Run("a restart has a harder proof of work", func(t *testing.T) {
		w, f, state := withHistory(t)
		f.stop()
		w.restart(state, true)
		w.requireNoProof(t)
	})
}

// This has cancelled identities in release 0.2.0.
func TestKnownFaultOfAStalePeer(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 16)
	f := w.newFarm(1, 1)
	f.settle()
	w.awaitMoment(w.period/2 + layer) // the identities have registered
	f.backUp()
	f.settle()
	f.restoreBesideStalePeer()
	f.settle()
}

// withHistory returns a network that has paid rewards, and its state.
func withHistory(t *testing.T) (*world, *farm, string) {
	w := newWorld(t, 8)
	f := w.newFarm(1, 1)
	f.await("earn", func(_ wire.NodeID, i *pb.Identity) bool { return i.LastReward != nil })
	w.awaitMoment(w.period - 4*time.Second)
	return w, f, w.snapshot(t)
}
