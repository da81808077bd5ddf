package storage

import (
	"context"
	"crypto/rand"
	"path/filepath"
	"sync/atomic"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/post/enrollment"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/post/workerport"
)

// liar is an invited worker without any labels. It claims the data of an identity, and says that each task succeeded.
type liar struct {
	node         *workerport.Client
	name, secret string
	claimed      *disk
	worker       contract.Worker
	data         contract.PostData
	// proofs counts its false proofs.
	proofs atomic.Int32
}

// drainBesideLiar drains a disk to a liar, which claims to be the very worker and directory that are drained.
func drainBesideLiar(s *site) {
	honest := s.addNew(s.join("a"), "d1")
	s.fill(honest, 1)
	l := s.newLiar(honest)
	lying, ctx := actor.NewGroup(s.Context())
	s.Cleanup(func() { lying.Stop() })
	lying.Spawn(func() { l.run(ctx) })
	s.Await("the node has heard the claim", func() bool { return len(s.unusedCopies()) > 0 })
	require.Equal(s, l.name+":d1", s.unusedCopies()[0].Place)

	command := pick(s, "command",
		[]string{"disk", "drain", honest.place(), "--to", l.name},
		[]string{"identity", "move", s.pattern(), l.name})
	s.move(s.mayDelete(command...)...)
	s.followAdvice("the liar has had to prove", func() bool { return l.proofs.Load() > 0 || honest.removed })
	require.False(s, honest.removed, "the only labels were given up for a claim")

	target := s.addNew(s.join("b"), "d1")
	s.cli.Run("identity", "move", s.pattern(), "--cancel")
	s.move("disk", "drain", honest.place(), "--to", target.place())
	s.followAdvice("the disk is removed", func() bool { return honest.removed })
	s.awaitAllOn(target)

	s.cli.Run("worker", "revoke", l.name)
	_, err := l.announce(s.Context())
	require.ErrorContains(s, err, "revoked")
}

// newLiar joins the node. All that it claims about a directory is in the ATXs of the identity.
func (s *site) newLiar(claimed *disk) *liar {
	dir := filepath.Join(claimed.path(), s.identities()[0].Id)
	metadata, err := postdata.LoadMetadata(postdata.At(dir))
	require.NoError(s, err)
	const size = files * fileSize
	l := &liar{
		name: s.name + "-liar", secret: rand.Text(), claimed: claimed,
		worker: contract.Worker{Name: claimed.machine.name, Secret: rand.Text()},
		data: contract.PostData{
			Node: metadata.NodeID, Commitment: metadata.CommitmentATX, Units: metadata.NumUnits, Nonce: metadata.Nonce,
			LabelsPerUnit: labelsPerUnit, Complete: true, Dir: dir,
			Files: &contract.LabelFiles{Bytes: size, Extent: size, Stamp: 1, Origin: 1},
		},
	}
	token, err := enrollment.ParseToken(s.invite(l.name))
	require.NoError(s, err)
	state := s.TempDir()
	_, err = workerport.Join(s.Context(), s.listener, token, contract.StorageRole, state)
	require.NoError(s, err)
	l.node = workerport.NewClient(s.listener, state)
	s.Cleanup(l.node.Close)
	return l
}

func (l *liar) announce(ctx context.Context) (contract.AnnounceReply, error) {
	const free = 1 << 30
	return l.node.Announce(ctx, l.worker, contract.AnnounceRequest{
		Disk: l.secret, Name: contract.ParsePlace(l.claimed.place()).Disk, Copies: []contract.Copy{{Data: l.data}},
		Status: contract.DiskStatus{Path: filepath.Dir(l.data.Dir), Size: free, Free: free, FreeForData: free},
	})
}

// run ignores refusals, as a liar would.
func (l *liar) run(ctx context.Context) {
	for actor.Sleep(ctx, poll) == nil {
		_, _ = l.node.Report(ctx, l.worker, contract.ReportRequest{})
		_, _ = l.announce(ctx)
		taken, _ := l.node.Acquire(ctx, l.worker, contract.AcquireRequest{
			Disks: []string{l.secret}, Max: 1,
			Kinds: []contract.TaskKind{contract.PostCheck, contract.PostProve, contract.PostChecksum},
		})
		for _, task := range taken.Tasks {
			l.finish(ctx, &task)
		}
	}
}

func (l *liar) finish(ctx context.Context, task *contract.Task) {
	var result protobuf.Message = &l.data
	switch task.Kind {
	case contract.PostProve:
		result = &contract.PostProveResult{Data: l.data}
		defer l.proofs.Add(1)
	case contract.PostChecksum:
		var input contract.PostChecksumInput
		_ = protobuf.Unmarshal(task.Input, &input) // the node has encoded it
		result = &contract.Checksums{Ranges: input.Ranges}
	}
	_ = l.node.Finish(ctx, l.worker, contract.FinishRequest{
		ID: task.ID, Attempt: task.Attempt, Outcome: contract.TaskDone, Result: protobuf.MustMarshal(result),
		Disk: l.secret,
	})
}
