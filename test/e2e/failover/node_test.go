package failover

import (
	"errors"
	"fmt"
	"regexp"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/test/e2e/harness"
)

const poll = 500 * time.Millisecond

type node struct {
	*harness.Redundant
	// first is the first layer in which all identities were rewarded.
	first int
	// lost has the layers that cells have counted as lost.
	lost map[int]bool
}

// completes reports whether a layer has a block with the proposals of all identities before it ends. Its rewards may
// come later, because the state waits for the votes about a layer in which hare has failed.
func (n *node) completes(layer int) bool {
	adopted := regexp.MustCompile(
		fmt.Sprintf(`"block adopted" .* layer=%d .* proposals=%d\n`, layer, harness.RedundantIdentities))
	for !adopted.MatchString(n.LogOf("consensus-1") + n.LogOf("consensus-2")) {
		if time.Now().After(n.LayerStart(layer + 1)) {
			return false
		}
		<-time.After(poll)
	}
	return true
}

// proposed returns when the last proposals of a layer were published; zero if none was.
func (n *node) proposed(layer int) (at time.Time) {
	published := regexp.MustCompile(fmt.Sprintf(`time=(\S+) .*"proposals published" .* layer=%d `, layer))
	if m := published.FindStringSubmatch(n.LogOf("consensus-1") + n.LogOf("consensus-2")); m != nil {
		at, _ = time.Parse(time.RFC3339, m[1]) // the format of the log
	}
	return at
}

// awaitRewards waits for the first complete layer. On a busy machine, initial proofs miss the first round.
func (n *node) awaitRewards(t *testing.T) {
	for n.first = 2 * harness.RedundantPerEpoch; !n.completes(n.first); n.first++ {
		require.Less(t, n.first, 5*harness.RedundantPerEpoch, "no layer is complete, without any fault")
	}
}

// awaitWhole waits until the process of the last cell has returned.
func (n *node) awaitWhole(t *testing.T) {
	require.EventuallyWithT(t, func(t *assert.CollectT) { assert.NoError(t, n.WorksWithout("")) }, time.Minute, poll)
}

// watch returns a function that waits until the node works, and returns since when it has done so.
func (n *node) watch(t *testing.T, failed string) (healed func() time.Time) {
	var stop atomic.Bool
	var watching sync.WaitGroup
	since := time.Now()
	watching.Go(func() {
		last := errors.New("not checked yet")
		for began := since; time.Since(began) < 3*healWithin && (last != nil || !stop.Load()); <-time.After(poll) {
			err := n.WorksWithout(failed)
			if fmt.Sprint(err) != fmt.Sprint(last) {
				t.Logf("after %.0f s: %v", time.Since(began).Seconds(), err)
			}
			if err != nil || last != nil {
				since = time.Now()
			}
			last = err
		}
	})
	return func() time.Time {
		stop.Store(true)
		watching.Wait()
		return since
	}
}

// requireIncome checks that no ATX was lost, and no other layer than the layers of the cells: also none by the return
// of a process.
func (n *node) requireIncome(t *testing.T) {
	n.awaitWhole(t)
	epoch := n.LayerAt(time.Now())/harness.RedundantPerEpoch + 1 // the last fault may have hit its registrations
	last := epoch * harness.RedundantPerEpoch
	n.Reach(uint32(last))
	for layer := n.first; layer <= last; layer++ {
		if !n.lost[layer] {
			assert.Len(t, n.Rewards(uint32(layer), uint32(layer)), harness.RedundantIdentities, "layer %d", layer)
		}
	}
	require.Eventually(t, func() bool { return len(n.SmeshersIn(uint32(epoch))) == harness.RedundantIdentities },
		time.Minute, poll)
	for ; epoch >= n.first/harness.RedundantPerEpoch; epoch-- {
		n.RequireOneATXEach(uint32(epoch), harness.RedundantIdentities)
	}
	n.RequireNoneMalicious()
}
