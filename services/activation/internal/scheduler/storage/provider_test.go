package storage

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/smeshing"
)

func runningProvider(t *testing.T) (*testQueue, *Provider) {
	q := queue(t, eager)
	require.NoError(t, q.Serve(t.Context()))
	running(t, q)
	return q, &Provider{Controller: q.Controller, Now: q.clock.Now}
}

// awaitTask takes a task as soon as it has been submitted.
func (q *testQueue) awaitTask(t *testing.T, kind contract.TaskKind) (task *claim) {
	require.Eventually(t, func() bool {
		task = q.takeOne(t, "w", "disk", kind)
		return task != nil
	}, 20*time.Second, time.Millisecond)
	return task
}

type outcome[T any] struct {
	value T
	err   error
}

func inBackground[T any](call func() (T, error)) <-chan outcome[T] {
	ended := make(chan outcome[T], 1)
	go func() {
		value, err := call()
		ended <- outcome[T]{value, err}
	}()
	return ended
}

// The subtests follow one identity through its life, so each builds on the subtests before it.
func TestProvider_WaitsForWorkers(t *testing.T) {
	q, provider := runningProvider(t)
	stored := data(1)
	proof := wire.PostV1{Indices: []byte{7}}
	prove := func() (smeshing.PostProof, error) {
		now := q.clock.Now()
		return provider.Prove(t.Context(), node(1), wire.Hash32{5}, now.Add(time.Hour), now.Add(99*time.Hour))
	}
	requireProof := func(t *testing.T, got outcome[smeshing.PostProof]) {
		require.NoError(t, got.err)
		require.Equal(t, smeshing.PostProof{Post: proof, Info: infoOf(&stored)}, got.value)
	}
	proveByWorker := func(t *testing.T) {
		proved := inBackground(prove)
		result := &contract.PostProveResult{Post: proof, Data: stored}
		require.NoError(t, q.Finish(t.Context(), done(q.awaitTask(t, contract.PostProve), result)))
		requireProof(t, <-proved)
	}

	t.Run("two callers join one initialization", func(t *testing.T) {
		initialize := func() (smeshing.PostInfo, error) {
			return provider.Initialize(t.Context(), smeshing.PostSetup{
				Node: node(1), Commitment: wire.ATXID{9}, DataOptions: contract.DataOptions{Units: 1},
			})
		}
		first := inBackground(initialize)
		second := inBackground(initialize)
		require.NoError(t, q.Finish(t.Context(), done(q.awaitTask(t, contract.PostInit), &stored)))
		expected := outcome[smeshing.PostInfo]{value: infoOf(&stored)}
		require.Equal(t, expected, <-first)
		require.Equal(t, expected, <-second)
	})
	t.Run("a failed proof returns the reason", func(t *testing.T) {
		proved := inBackground(prove)
		task := q.awaitTask(t, contract.PostProve)
		require.EqualValues(t, time.Hour.Milliseconds(), task.Due, "the end of its gap")
		require.NoError(t, q.Finish(t.Context(), task.end(contract.TaskFailed, "file 3 is altered")))
		err := (<-proved).err
		require.ErrorIs(t, err, ErrTask)
		require.ErrorContains(t, err, "file 3 is altered")
	})
	t.Run("asking again tries again", proveByWorker)
	t.Run("a stored proof needs no worker", func(t *testing.T) { requireProof(t, <-inBackground(prove)) })
	t.Run("a past deadline fails at once", func(t *testing.T) {
		_, err := provider.Prove(t.Context(), node(1), wire.Hash32{6}, time.Time{}, q.clock.Now())
		require.ErrorIs(t, err, context.DeadlineExceeded)
	})
	t.Run("replaced data is proved again", func(t *testing.T) {
		stored.Units = 2
		_, err := q.Announce(t.Context(), announcement{Disk: "disk", Copies: copiesOf(stored)})
		require.NoError(t, err)
		proveByWorker(t)
	})
	t.Run("a cancelled proof says so", func(t *testing.T) {
		proved := inBackground(func() (smeshing.PostProof, error) {
			return provider.Prove(t.Context(), node(1), wire.Hash32{7}, time.Time{}, q.clock.Now().Add(time.Hour))
		})
		q.awaitTask(t, contract.PostProve)
		require.NoError(t, q.Cancel(t.Context(), node(1)))
		require.ErrorContains(t, (<-proved).err, "cancelled")
	})
}
