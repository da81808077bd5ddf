package importer

import (
	"context"
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/app/gospacemesh"
	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/internal/domain/records"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/checkpoint"
	"github.com/smeshery/smeshery/pkg/wire"
)

// maxChain is the most ATXs that are copied. A node that lacks more must sync first.
const maxChain = 20_000

var (
	errNotFound = errors.New("not in the old database")
	errTooMany  = fmt.Errorf("more than %d ATXs are missing here", maxChain)
)

// CopyMissing adds the ATXs and PoET proofs that the identities' next ATXs depend on to the
// plan, unless this node knows them, and returns the number of ATXs. If the old database does
// not have all of them, none are added for the identity, which then waits for its last ATX.
func (p *Plan) CopyMissing(ctx context.Context, known func(wire.ATXID) bool) (int, error) {
	if len(p.Identities) == 0 {
		return 0, nil
	}
	node, err := gospacemesh.OpenNode(ctx, p.Dir)
	if err != nil {
		return 0, err
	}
	defer node.Close()
	golden := p.network.Genesis.GoldenATX()
	rows := make(map[wire.ATXID]*history.ATX)
	// Preserve follows the links of each ATX back to one that this node knows. rows collects the ATXs on that way.
	found := checkpoint.Preserve(p.chainEnds(), golden, known, func(id wire.ATXID) (checkpoint.Links, error) {
		a, err := node.ATX(ctx, id)
		switch {
		case err != nil:
			return checkpoint.Links{}, err
		case a == nil:
			return checkpoint.Links{}, errNotFound
		case len(rows) >= maxChain:
			return checkpoint.Links{}, errTooMany
		case len(a.Blob) == 0, gospacemesh.IsFinal(a):
			return checkpoint.Links{FromCheckpoint: true}, nil
		}
		m, err := atx.Decode(a.Blob, p.network.ATXVersions)
		if err != nil {
			return checkpoint.Links{}, err
		}
		rows[id] = a
		deps := m.Dependencies(golden)
		return checkpoint.Links{PublishEpoch: m.PublishEpoch(), Previous: deps.ATXs, PoetProofs: deps.Poets}, nil
	})
	chain := new(records.Chain)
	for _, id := range found.ATXs {
		chain.ATXs = append(chain.ATXs, records.ChainATX{
			ID: id, Received: rows[id].Received.UnixNano(), Blob: rows[id].Blob,
		})
	}
	for _, ref := range found.PoetProofs {
		proof, err := node.PoetProof(ctx, ref)
		if err != nil {
			return 0, err
		}
		if proof != nil {
			chain.PoetProofs = append(chain.PoetProofs, records.PoetProof{Ref: ref[:], Proof: proof.Blob})
		}
	}
	p.Identities[0].Records.Chain = chain // all documents are imported together, so one of them is enough
	return len(chain.ATXs), ctx.Err()
}

// chainEnds returns the ATXs to which the next ATX of each identity refers.
func (p *Plan) chainEnds() []checkpoint.Local {
	var local []checkpoint.Local
	for _, i := range p.Identities {
		o := checkpoint.Local{Smesher: i.Records.Identity}
		if i.Last != nil {
			o.Latest = i.Last.ID
		}
		if c := i.Records.Progress.Challenge; c != nil {
			copy(o.Positioning[:], c.Positioning)
			copy(o.Commitment[:], c.Commitment)
		}
		local = append(local, o)
	}
	return local
}
