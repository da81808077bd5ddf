package snapshot

import (
	"context"
	"crypto/rand"
	"fmt"
	"iter"
	"maps"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/app/history/historyfile"
	"github.com/smeshery/smeshery/app/oldproofs"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
)

// checkAccounts compares the first accounts with the accounts of the genesis. A checkpoint has replaced them.
func checkAccounts(ctx context.Context, src history.Rows) error {
	params := src.Params()
	accounts, err := vm.GenesisAccounts(&params)
	if err != nil || params.Restored > 0 {
		return err
	}
	expected := make(map[wire.Address]uint64)
	got := make(map[wire.Address]uint64)
	for i := range accounts {
		expected[accounts[i].Address] = accounts[i].Balance
	}
	for a, err := range src.Accounts(ctx) {
		if err != nil {
			return err
		}
		if a.Layer > 0 || len(got) > len(expected) {
			break
		}
		got[a.Address] = a.Balance
	}
	if !maps.Equal(expected, got) {
		return fmt.Errorf("%w: it has different genesis accounts; use its network's config", ErrGenesis)
	}
	return nil
}

// proofCost is how many times fewer proofs are verified than signatures.
const proofCost = 10

// checkProofs fails if the first n ATXs were made with other PoST parameters. The node would take them for malfeasance.
func checkProofs(ctx context.Context, src *historyfile.Snapshot, pow post.PowHasher, n int) error {
	params := src.Params()
	// The parameters of a public network are known, so they need no proofs.
	if published, err := oldproofs.Published(&params); published || n == 0 {
		return err
	}
	if pow == nil {
		own := oldproofs.NewPow()
		defer own.Close()
		pow = own
	}
	_, err := oldproofs.Check(ctx, &params, pow, func(yield func(history.ATX, error) bool) {
		for a, err := range src.HonestATXs(ctx) {
			if len(a.Blob) > 0 {
				n--
			}
			if n < 0 || !yield(a, err) {
				return
			}
		}
	})
	return err
}

// sampler verifies random objects. A signature covers the genesis id, so a valid one proves the network.
type sampler struct {
	src      *historyfile.Snapshot
	params   network.Params
	verifier signing.Verifier
	leaves   map[wire.PoetProofRef]uint64
	// atxs and ballots have valid signatures; forged names the objects that have not.
	atxs, ballots int
	forged        []string
}

// checkSample verifies size ATXs and as many ballots, or all if there are fewer.
func checkSample(ctx context.Context, src *historyfile.Snapshot, size int, progress Progress) (*sampler, error) {
	s := &sampler{src: src, params: src.Params(), leaves: make(map[wire.PoetProofRef]uint64)}
	genesis := s.params.Genesis.ID()
	s.verifier = signing.NewVerifier(genesis[:])
	// The signatures come first: in another network everything else seems damaged, too.
	var failed error
	done := int64(0)
	total := int64(min(size, src.Count(history.ATXs)) + min(size, src.Count(history.Ballots)))
	note := func(err error) {
		done++
		if failed == nil {
			failed = err
		}
		progress.report("verifying a sample", done, total)
	}
	for a, err := range sample(ctx, src.ATXsFrom, min(size, src.Count(history.ATXs))) {
		if err != nil {
			return nil, err
		}
		note(s.atx(ctx, &a))
	}
	for b, err := range sample(ctx, src.BallotsFrom, min(size, src.Count(history.Ballots))) {
		if err != nil {
			return nil, err
		}
		note(s.ballot(ctx, &b))
	}
	switch {
	case len(s.forged) == 0:
		return s, failed
	case s.atxs+s.ballots == 0:
		return nil, fmt.Errorf("%w: no signature is valid for genesis id %x; use its network's config, "+
			"or --sample 0 for a generated history", ErrGenesis, genesis[:])
	}
	return nil, damaged("%d of %d signatures are invalid, such as the signature of %s", len(s.forged), done,
		s.forged[0])
}

// sample yields n rows, from a random id on, and then from the first.
func sample[T any](
	ctx context.Context, from func(context.Context, wire.Hash32) iter.Seq2[T, error], n int,
) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		var random wire.Hash32
		_, _ = rand.Read(random[:]) // it never fails
		for _, start := range []wire.Hash32{random, {}} {
			for row, err := range from(ctx, start) {
				n--
				if n < 0 || !yield(row, err) {
					return
				}
			}
		}
	}
}

func (s *sampler) atx(ctx context.Context, a *history.ATX) error {
	m, posts, err := decodeATX(a)
	if err != nil || m == nil {
		return err
	}
	batch := s.verifier.NewBatch(1)
	m.AddTo(batch)
	if !batch.Verify()[0] {
		s.forged = append(s.forged, fmt.Sprintf("ATX %v", a.ID))
		return nil
	}
	s.atxs++
	if m.V1 != nil {
		return s.weight(ctx, a, posts[0], m.V1.PositioningATXID, m.V1.NIPost)
	}
	return s.height(ctx, a, m.V2.PositioningATX)
}

// weight checks the values that the other node derived for an ATX of version 1.
func (s *sampler) weight(
	ctx context.Context, a *history.ATX, post atx.Post, positioning wire.ATXID, nipost *wire.NIPostV1,
) error {
	if nipost == nil || nipost.PostMetadata == nil {
		return damaged("ATX %v has no proof", a.ID)
	}
	ref := nipost.PostMetadata.PoetRef()
	if _, known := s.leaves[ref]; !known {
		blob, err := s.src.Object(ctx, wire.HintPoet, wire.Hash32(ref))
		if err != nil {
			return err
		}
		if blob == nil {
			return damaged("the PoET proof of ATX %v is missing", a.ID)
		}
		proof, err := decodePoetProof(ref, blob)
		if err != nil {
			return err
		}
		s.leaves[ref] = proof.LeafCount
	}
	ticks := s.leaves[ref] / s.params.TickSize
	weightFollows := a.Units <= post.Units && a.Ticks == ticks && a.Weight == uint64(a.Units)*ticks
	if !weightFollows {
		return damaged("the weight of ATX %v does not follow from its units and its PoET proof", a.ID)
	}
	return s.height(ctx, a, positioning)
}

func (s *sampler) height(ctx context.Context, a *history.ATX, positioning wire.ATXID) (err error) {
	base := new(history.ATX)
	if positioning != s.params.Genesis.GoldenATX() {
		if base, err = s.src.ATX(ctx, positioning); err != nil {
			return err
		}
	}
	if base == nil || a.BaseHeight != base.BaseHeight+base.Ticks {
		return damaged("the height of ATX %v does not follow from its positioning ATX", a.ID)
	}
	return nil
}

func (s *sampler) ballot(ctx context.Context, row *history.Ballot) error {
	decoded, err := decodeBallot(row)
	if err != nil {
		return err
	}
	b := decoded.Decoded
	if !s.verifier.Verify(signing.Ballot, b.SmesherID, b.SignedBytes(), b.Signature) {
		s.forged = append(s.forged, fmt.Sprintf("ballot %v", row.ID))
		return nil
	}
	s.ballots++
	a, err := s.src.ATX(ctx, b.AtxID)
	if err != nil {
		return err
	}
	mayVote := a != nil && a.NodeID == b.SmesherID && a.PublishEpoch+1 == s.params.Epoch(b.Layer)
	if !mayVote {
		return damaged("the identity of ballot %v has no ATX for layer %v", row.ID, b.Layer)
	}
	return nil
}
