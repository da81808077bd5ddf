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

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
)

var (
	rounds = flag.Int("rounds", 2, "how many rounds TestSequences has; the network is restarted between them")
	farms  = flag.Uint64("farms", 3, "how many farms run side by side")
	each   = flag.Int64("sequences", 10, "how many sequences the farms share in a round")
	only   = flag.String("only", "", "inject only the faults of farms whose names match this regular expression")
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

// sequence injects up to three random faults.
func (f *farm) sequence() {
	// A backup from before a restart, or a key without a recent ATX, could be one of the cases that no node notices.
	for f.backup == "" || f.dir == "" {
		f.settle()
		if f.dir != "" {
			f.w.awaitMoment(f.randomMoment())
			f.backUp()
		}
	}
	f.mustNotHalt = true
	for range 1 + f.rand.IntN(3) {
		f.start()
		f.w.awaitMoment(f.randomMoment())
		next := f.randomFault()
		f.note("%s", next.name)
		if slices.ContainsFunc(graveFaults, func(a fault) bool { return a.name == next.name }) {
			f.mustNotHalt = false
		}
		next.inject(f)
	}
	f.settle()
	f.mustNotHalt = false
}

func (f *farm) randomFault() fault {
	selected := regexp.MustCompile(*only)
	candidates := slices.Concat(ordinaryFaults, graveFaults)
	candidates = slices.DeleteFunc(candidates, func(a fault) bool { return !selected.MatchString(a.name) })
	require.NotEmpty(f.t, candidates, "-only selects no fault")
	return candidates[f.rand.IntN(len(candidates))]
}

// beforeRestart chooses at random what an operator does with a stopped node of a network that has stopped.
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
