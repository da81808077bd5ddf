package postworker

import (
	"context"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// stuckPow accepts every solution, and finds none.
type stuckPow struct{}

func (stuckPow) Hash([]byte) ([32]byte, error) { return [32]byte{}, nil }

func (stuckPow) Solve(ctx context.Context, _ post.PowTask) (uint64, error) {
	<-ctx.Done()
	return 0, ctx.Err()
}

// delegating starts a proof with 18 nonce groups that only others solve, and returns its requests.
func delegating(
	t *testing.T, poll time.Duration, reply func(contract.K2PowRequest) []contract.K2PowSolution,
) (*world, chan contract.K2PowRequest) {
	dir, requests := t.TempDir(), make(chan contract.K2PowRequest, 1024)
	initializeData(t, filepath.Join(dir, node(1).String()), node(1), wire.ATXID{1}, 2)
	w := start(t, dir, func(c *Config, d *Deps) {
		c.RemoteK2Pow, c.Nonces, c.Poll, d.Pow = settings.ClusterPow, 288, poll, stuckPow{}
	})
	w.queue.k2pow.set(func(r contract.K2PowRequest) (contract.K2PowReply, error) {
		requests <- r
		return contract.K2PowReply{Solutions: reply(r)}, nil
	})
	w.give(proveTask(1, 1))
	return w, requests
}

func solution(group uint8) contract.K2PowSolution {
	return contract.K2PowSolution{Node: node(1), Challenge: [8]byte{4}, Group: group, Pow: 100 + uint64(group)}
}

func (w *world) provedByOthers(t *testing.T) contract.PostProveResult {
	end := <-w.queue.finished
	require.Equal(t, contract.TaskDone, end.Outcome, end.Text)
	var result contract.PostProveResult
	require.NoError(t, protobuf.Unmarshal(end.Result, &result))
	require.EqualValues(t, 100+post.NonceGroup(result.Post.Nonce), result.Post.Pow)
	return result
}

func TestDelegatePow_IsNotifiedAndDoesNotPoll(t *testing.T) {
	w, requests := delegating(t, time.Hour, func(contract.K2PowRequest) []contract.K2PowSolution { return nil })
	for r := range requests { // only a machine that stalls while the groups are gathered makes more than one
		if len(r.Groups) == 18 {
			break
		}
	}
	for group := range uint8(18) {
		other := solution(group)
		other.Challenge[0], other.Pow = 5, 0
		w.queue.notices <- contract.WorkerNotice{Solutions: []contract.K2PowSolution{other, solution(group)}}
	}
	cost := w.provedByOthers(t).Cost
	w.stop()
	require.Empty(t, requests)
	require.Equal(t, [3]uint32{288, 1, 1}, [3]uint32{cost.Nonces, cost.Passes, cost.Cores})
	require.NotEmpty(t, cost.Device)
	require.Positive(t, min(cost.Bytes, cost.ReadRate, cost.Solving))
}

func TestDelegatePow_RepeatsForLostNotifications(t *testing.T) {
	var open []byte
	w, _ := delegating(t, time.Millisecond, func(r contract.K2PowRequest) (solved []contract.K2PowSolution) {
		for _, group := range r.Groups {
			if slices.Contains(open, group) {
				solved = append(solved, solution(group))
			}
		}
		open = r.Groups
		return solved
	})
	w.provedByOthers(t)
}

func TestProve_TakesAllOpenProofs(t *testing.T) {
	dir := t.TempDir()
	initializeData(t, filepath.Join(dir, node(1).String()), node(1), wire.ATXID{1}, 2)
	w := start(t, dir, func(c *Config, d *Deps) { c.Poll, d.Pow = time.Hour, stuckPow{} })
	const proofs = 32
	for id := range uint64(proofs) {
		w.give(proveTask(id+1, 1))
	}
	require.Eventually(t, func() bool { return w.heartbeat(proofs).Total > 0 }, time.Minute, time.Millisecond)
}

func TestAttack_HardK2PowDoesNotHoldAWorker(t *testing.T) {
	w := start(t, "", func(c *Config, d *Deps) { c.K2PowAttempt, d.Pow = time.Millisecond, stuckPow{} })
	w.give(contract.Task{ID: 1, Kind: contract.K2Pow, Input: protobuf.MustMarshal(&contract.K2PowInput{})})
	end := <-w.queue.finished
	require.Equal(t, contract.TaskRetry, end.Outcome)
	require.Zero(t, end.Delay)
	require.Empty(t, end.Text)
}
