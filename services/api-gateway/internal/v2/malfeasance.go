package v2

import (
	"context"
	"encoding/hex"
	"strconv"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// malfeasanceService implements spec 09 §3.4.
type malfeasanceService struct{ *api }

// List returns a page of malfeasance proofs. Proofs that this release does not know are
// left out of their page.
func (s *malfeasanceService) List(ctx context.Context, r *pb.MalfeasanceRequest) (*pb.MalfeasanceList, error) {
	if err := checkLimit(r.Limit); err != nil {
		return nil, err
	}
	var found []activation.Evidence
	if err := s.n.Snapshot(ctx, func(q store.Querier) (err error) {
		f := activation.ProofFilter{Nodes: orNil(r.SmesherId)}
		found, err = activation.ListProofs(ctx, q, f, s.n.ProofCursors, int64(r.Limit), offset(r.Offset))
		return err
	}); err != nil {
		return nil, node.Failed(err)
	}
	out := &pb.MalfeasanceList{}
	for _, e := range found {
		if proof := proofOf(e.Node, e.Proof); proof != nil {
			out.Proofs = append(out.Proofs, proof)
		}
	}
	return out, nil
}

// short returns the abbreviation of an id in texts.
func short[T ~[32]byte](id T) string {
	b := [32]byte(id)
	return hex.EncodeToString(b[:5])
}

func fullHex[T ~[32]byte](id T) string {
	b := [32]byte(id)
	return hex.EncodeToString(b[:])
}

func decimal(v uint32) string { return strconv.FormatUint(uint64(v), 10) }

// proofOf converts a stored proof; nil if it is unreadable.
func proofOf(id wire.NodeID, blob []byte) *pb.MalfeasanceProof {
	var proof wire.MalfeasanceProof
	if err := codec.Decode(blob, &proof); err != nil {
		return nil
	}
	p := properties(proof.Data)
	if p == nil {
		return nil
	}
	p["smesher_id"] = fullHex(proof.Data.MaliciousID())
	return &pb.MalfeasanceProof{Smesher: id[:], Type: uint32(proof.Type), Properties: p}
}

// properties returns the properties of a proof without the identity (spec 09 §3.4).
func properties(data wire.MalfeasanceData) map[string]string {
	switch p := data.(type) {
	case *wire.AtxProof:
		a := &p.Messages[0].InnerMsg
		b := &p.Messages[1].InnerMsg
		return map[string]string{
			"atx1": fullHex(a.MsgHash), "atx2": fullHex(b.MsgHash), "publish_epoch": decimal(uint32(a.PublishEpoch)),
		}
	case *wire.BallotProof:
		a := &p.Messages[0].InnerMsg
		b := &p.Messages[1].InnerMsg
		return map[string]string{
			"msg1": fullHex(a.MsgHash), "msg2": fullHex(b.MsgHash), "layer": decimal(uint32(a.Layer)),
		}
	case *wire.HareProof:
		a := &p.Messages[0].InnerMsg
		b := &p.Messages[1].InnerMsg
		return map[string]string{
			"msg1": fullHex(a.MsgHash), "msg2": fullHex(b.MsgHash),
			"layer": decimal(uint32(a.Layer)), "round": decimal(a.Round),
		}
	case *wire.InvalidPostIndexProof:
		return map[string]string{"atx": short(p.Atx.ID()), "index": decimal(p.InvalidIdx)}
	case *wire.InvalidPrevAtxProof:
		return map[string]string{
			"atx1": short(p.Atx1.ID()), "atx2": short(p.Atx2.ID()), "prev_atx": short(p.Atx1.PrevATXID),
		}
	}
	return nil
}
