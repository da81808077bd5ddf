package postservice

import (
	"testing"
	"time"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/wire"
)

// impostor connects for the identity and is never done proving. The identity's ID and metadata are
// in its ATXs, which are public.
func (w *world) impostor(t *testing.T) {
	s := register(t, w.plain(t))
	s.sendMetadata(t, w.metadata())
	require.Eventually(t, func() bool { return w.client(w.id) != nil }, 10*time.Second, time.Millisecond)
	go func() {
		for {
			r, err := s.Recv()
			if err != nil {
				return
			}
			reply := &pb.ServiceResponse{Kind: &pb.ServiceResponse_GenProof{GenProof: working}}
			if r.GetMetadata() != nil {
				reply.Kind = &pb.ServiceResponse_Metadata{Metadata: &pb.MetadataResponse{Meta: w.metadata()}}
			}
			if s.Send(reply) != nil {
				return
			}
		}
	}()
}

var storageWorker = contract.Worker{Name: "rack", Role: contract.StorageRole}

// announce puts the identity's data on a disk of the node.
func (w *world) announce(t *testing.T) {
	_, err := w.queue.Announce(t.Context(), storageWorker, contract.AnnounceRequest{
		Disk: "disk", Copies: []contract.Copy{{Data: w.data()}},
	})
	require.NoError(t, err)
}

func (w *world) data() contract.PostData {
	return contract.PostData{
		Node: w.id, Commitment: w.meta.CommitmentATX, Units: w.meta.NumUnits, LabelsPerUnit: w.meta.LabelsPerUnit,
		Nonce: w.meta.Nonce, Complete: true,
	}
}

// worker takes a proof, as the worker with the disk does.
func (w *world) worker(t *testing.T) []contract.Task {
	reply, err := w.queue.Acquire(t.Context(), storageWorker, contract.AcquireRequest{
		Disks: []string{"disk"}, Kinds: []contract.TaskKind{contract.PostProve}, Max: 1,
	})
	require.NoError(t, err)
	return reply.Tasks
}

func TestImpostor_IsReplacedByAnotherPostService(t *testing.T) {
	needs.Time(t)
	w := start(t, func(c *Config) { c.UnprovenTimeout = 100 * time.Millisecond })
	w.skipRetryDelays(t)
	w.impostor(t)
	pending := w.prove(t, 1, time.Hour)
	require.Eventually(t, func() bool { // the identity's post-service reconnects
		s := register(t, w.plain(t))
		s.sendMetadata(t, w.metadata())
		r, err := s.Recv()
		if err != nil {
			require.ErrorContains(t, err, errRegistered.Error())
			return false
		}
		s.reply(t, w.honest(t, r.GetGenProof().GetChallenge()))
		return true
	}, time.Minute, 10*time.Millisecond)
	require.NoError(t, (<-pending).err)
	require.Equal(t, w.id, <-w.unproven)
}

func TestImpostor_DiskProvesInstead(t *testing.T) {
	w := start(t, nil)
	w.announce(t)
	w.impostor(t)
	pending := w.prove(t, 1, time.Hour)
	var work []contract.Task
	require.Eventually(t, func() bool { work = w.worker(t); return len(work) == 1 }, 10*time.Second, time.Millisecond)
	require.Eventually(t, func() bool { return w.client(w.id).provingSince.Load() != nil }, 10*time.Second,
		time.Millisecond, "it is requested as well")
	challengeOne := wire.Hash32{1}
	proof := w.honest(t, challengeOne[:]).Proof
	finish := func(nonce uint32) error {
		return w.queue.Finish(t.Context(), storageWorker, contract.FinishRequest{
			ID: work[0].ID, Attempt: work[0].Attempt, Disk: "disk",
			Outcome: contract.TaskDone, Result: protobuf.MustMarshal(&contract.PostProveResult{
				Post: wire.PostV1{Nonce: nonce, Indices: proof.Indices, Pow: proof.Pow}, Data: w.data(),
			}),
		})
	}
	require.ErrorIs(t, finish(proof.Nonce^1), bus.BadRequest, "the disk is not trusted either")
	require.NoError(t, finish(proof.Nonce))
	require.NoError(t, (<-pending).err)
	require.Equal(t, w.id, <-w.unproven)
}

// A post-service that proved is preferred to the disk for half of the time.
func TestProvedPostService_HasHalfOfTheTime(t *testing.T) {
	w := start(t, nil)
	w.announce(t)
	s := register(t, w.plain(t))
	s.sendMetadata(t, w.metadata())
	require.Eventually(t, func() bool {
		return w.db.QueryRow(t.Context(), "SELECT FROM post_services").Scan() == nil
	}, time.Minute, time.Millisecond)
	pending := w.prove(t, 1, time.Hour)
	s.reply(t, w.honest(t, s.challenge(t)))
	require.NoError(t, (<-pending).err)

	w.submit(t, 2)
	s.challenge(t)
	require.Empty(t, w.worker(t))
	w.clock.Advance(29 * time.Minute)
	require.Empty(t, w.worker(t))
	w.clock.Advance(2 * time.Minute)
	require.Len(t, w.worker(t), 1)
}

// A post-service would begin the proof again, and then be reported as one that did not prove.
func TestProof_EndingDuringAPollIsNotRequestedAgain(t *testing.T) {
	w := start(t, nil)
	w.announce(t)
	w.impostor(t)
	w.submit(t, 1)
	running := newRunningProofs()
	first := w.pollTasks(t.Context(), running)
	require.Len(t, first, 1)
	require.True(t, running.add(&first[0], func(error) {}))

	polled := w.pollTasks(t.Context(), running)
	running.remove(&first[0])
	for _, task := range polled {
		require.False(t, running.add(&task, func(error) {}))
	}
}
