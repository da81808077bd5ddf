package engine

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ImportBallots implements contract.ImportBallots, with the rules of SyncedBallot. It validates ballots that build on
// each other, stores the valid ones in one transaction, and returns their IDs.
func (e *Engine) ImportBallots(ctx context.Context, r contract.BallotChain) (reply contract.StoredBallots, err error) {
	if err := e.Follow(ctx); err != nil {
		return reply, err
	}
	links, err := e.tryChain(ctx, r.Ballots)
	if err != nil {
		return reply, err
	}
	// Drop the first ballot with a wrong proof, and all later ones, because they were validated as if it was stored.
	links = links[:e.verifyProofs(links)]
	ballots := make([]*pendingBallot, len(links))
	for i, l := range links {
		ballots[i] = l.accepted
	}
	switch err := e.writer.put(ctx, ballots...); {
	case errors.Is(err, errSetEvicted): // gossip then submits each ballot alone, and learns which set is missing
		return reply, nil
	case err != nil:
		return reply, fmt.Errorf("store %d ballots: %w", len(ballots), err)
	}
	for _, pending := range ballots {
		if pending.err == nil {
			reply.IDs = append(reply.IDs, pending.row.ID)
		}
	}
	e.deps.Costs.Ballots.Add(float64(len(reply.IDs)))
	return reply, nil
}

// tryChain returns the new ballots that are valid if all their VRF proofs are.
func (e *Engine) tryChain(ctx context.Context, ballots []contract.FetchedBallot) (links []*link, _ error) {
	signed := e.verifySignatures(ballots)
	trial := e.tortoise.Trial()
	for i, b := range ballots {
		validator := e.validator
		validator.Params.Verifier = signed[i]
		l := &link{ballotValidation: ballotValidation{engine: e, ctx: ctx, known: trial, blob: b.Body}, trial: trial}
		_, err := validator.SyncedBallot(l, b.Body, b.ID)
		if _, err := l.result(err); err != nil {
			return nil, err
		}
		if l.accepted != nil {
			links = append(links, l)
		}
	}
	return links, nil
}

// verdict is the signing.Signatures of one ballot, whose only signature was verified before.
type verdict bool

// Verify implements signing.Signatures.
func (v verdict) Verify(signing.Domain, wire.NodeID, []byte, wire.EdSignature) bool { return bool(v) }

// verifySignatures verifies in batches, on all cores.
func (e *Engine) verifySignatures(ballots []contract.FetchedBallot) []verdict {
	const size = 128
	genesis := e.params.Genesis.ID()
	verdicts := make([]verdict, len(ballots))
	var group actor.Group
	for first := 0; first < len(ballots); first += size {
		group.Spawn(func() {
			batch := signing.NewVerifier(genesis[:]).NewBatch(size)
			for _, fetched := range ballots[first:min(first+size, len(ballots))] {
				var b wire.Ballot
				if codec.Decode(fetched.Body, &b) != nil {
					b = wire.Ballot{} // a placeholder keeps the indices aligned; validation rejects the ballot
				}
				batch.Add(signing.Ballot, b.SmesherID, b.SignedBytes(), b.Signature)
			}
			for i, valid := range batch.Verify() {
				verdicts[first+i] = verdict(valid)
			}
		})
	}
	group.Join()
	return verdicts
}

// verifyProofs returns the number of ballots before the first with a wrong proof. It uses all cores.
func (e *Engine) verifyProofs(links []*link) int {
	keys := keysOf(links)
	valid := make([]bool, len(links))
	var group actor.Group
	group.SetLimit(runtime.GOMAXPROCS(0))
	for i, l := range links {
		group.Spawn(func() { valid[i] = l.verifyProofs(keys[l.accepted.row.Decoded.SmesherID]) })
	}
	group.Join()
	if firstWrong := slices.Index(valid, false); firstWrong >= 0 {
		return firstWrong
	}
	return len(links)
}

// keysOf returns the valid keys of the ballots' identities.
func keysOf(links []*link) map[wire.NodeID]*vrf.Key {
	proofs := make(map[wire.NodeID]int)
	for _, l := range links {
		proofs[l.accepted.row.Decoded.SmesherID] += len(l.proofs)
	}
	keys := make(map[wire.NodeID]*vrf.Key, len(proofs))
	for id, count := range proofs {
		if key, ok := vrf.NewKey(id); ok {
			key.Expect(count)
			keys[id] = key
		}
	}
	return keys
}

// link is the proposal.World of a ballot in a chain: it also has the ballots before, which are not
// stored yet. VRF proofs, which are most of the work, are left to verifyProofs.
type link struct {
	ballotValidation
	trial    *tortoise.Trial
	proofs   []slotProof
	accepted *pendingBallot
}

type slotProof struct {
	message []byte
	proof   *wire.VrfSignature
}

// VerifyVRF implements proposal.World.
func (l *link) VerifyVRF(_ wire.NodeID, message []byte, proof *wire.VrfSignature) bool {
	l.proofs = append(l.proofs, slotProof{message, proof})
	return true
}

// StoreBallot implements proposal.World.
func (l *link) StoreBallot(v *proposal.Valid) (proposal.Stored, error) {
	if err := l.payForVotes(v); err != nil {
		return proposal.Stored{}, err
	}
	l.engine.mu.RLock()
	l.trial.Add(l.votes)
	l.engine.mu.RUnlock()
	l.votes = nil // only valid in the trial
	l.accepted = l.newPending(v)
	return proposal.Stored{}, nil
}

func (l *link) verifyProofs(key *vrf.Key) bool {
	return key != nil && !slices.ContainsFunc(l.proofs, func(p slotProof) bool {
		defer l.engine.deps.Costs.VRF.Start()()
		return !key.Verify(p.message, *p.proof)
	})
}
