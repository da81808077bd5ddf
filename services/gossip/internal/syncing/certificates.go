package syncing

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/block"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

const ruleCertificate = "false_certificate"

// certification is the search for the certificate of one layer.
type certification struct {
	layer wire.LayerID

	mu sync.Mutex
	// valid is the opinion of the first peer whose certificate was accepted.
	valid *wire.LayerOpinion
	// doubted has the peers whose certificates were not, with their opinions.
	doubted map[peer.ID]wire.LayerOpinion
}

func newCertification(layer wire.LayerID) *certification {
	return &certification{layer: layer, doubted: make(map[peer.ID]wire.LayerOpinion)}
}

// contradicts reports whether the valid certificate is for another block than an opinion names.
func (c *certification) contradicts(o wire.LayerOpinion) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.valid != nil && *c.valid.Certified != *o.Certified
}

// add records whether a peer's certificate is valid, and returns the peers that are now known to be at fault. An
// honest peer with another history can have another committee, whose certificates this node cannot verify. If it is
// this node that has another committee, some certificates of the true block are valid for it, and others are not.
func (c *certification) add(from peer.ID, o wire.LayerOpinion, valid bool) (liars []peer.ID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case !valid:
		c.doubted[from] = o
	case c.valid == nil:
		c.valid = &o
	}
	if c.valid == nil {
		return nil
	}
	for id, claim := range c.doubted {
		sameHistory := claim.PrevAggHash == c.valid.PrevAggHash && !wire.IsZero(claim.PrevAggHash)
		if sameHistory && *claim.Certified != *c.valid.Certified {
			liars = append(liars, id)
			delete(c.doubted, id)
		}
	}
	return liars
}

// fetchCertificates imports the certificates of the recent layers for which the node has neither a certificate nor an
// output of hare, with their blocks, and raises s.certified. Where peers have none, the votes of later layers decide.
func (s *Syncer) fetchCertificates(ctx context.Context, layers span) error {
	var open []*certification
	for layer := layers.after + 1; layer <= layers.last; layer++ {
		rows, err := s.deps.Store(ctx).Certificates(layer)
		if err != nil {
			return err
		}
		if len(rows) == 0 {
			open = append(open, newCertification(layer))
		}
	}
	if len(open) == 0 {
		return nil
	}
	// A failed round is no error, because votes can decide the layers too.
	_ = s.runRound(ctx, s.newRound(peer.RedundantPeers, &s.certificateTurns,
		func(ctx context.Context, from peer.ID) (bool, error) {
			for _, c := range open {
				if err := s.fetchCertificate(ctx, from, c); err != nil {
					return false, fmt.Errorf("certificate of layer %s: %w", c.layer, err)
				}
			}
			return true, nil // many layers have none, so that answer counts
		}))
	return ctx.Err()
}

// fetchCertificate imports a peer's certificate, if it has one, and fetches the certified block (spec 08 §8.6).
func (s *Syncer) fetchCertificate(ctx context.Context, from peer.ID, c *certification) error {
	opinion, err := s.deps.Peers.Opinion(ctx, from, c.layer)
	if err != nil || opinion.Certified == nil {
		return err
	}
	id := *opinion.Certified
	certificate, err := s.deps.Peers.Certificate(ctx, from, c.layer, id)
	if err != nil {
		return err
	}
	accepted, err := s.importCertificate(ctx, from, c, opinion, &certificate)
	if !accepted {
		return err
	}
	if !wire.IsZero(id) {
		err = s.obtain(ctx, &claim{from: from, kind: wire.HintBlock}, []wire.Hash32{wire.Pad32(id)})
	}
	s.update(func() { s.certified = max(s.certified, c.layer) })
	return err
}

// hasValidSignature reports whether one message of a certificate has a valid signature. No honest node makes one
// without that.
func (s *Syncer) hasValidSignature(c *wire.Certificate) bool {
	genesis := s.cfg.Network.Genesis.ID()
	verifier := signing.NewVerifier(genesis[:])
	return slices.ContainsFunc(c.Signatures, func(m wire.CertifyMessage) bool {
		return verifier.Verify(signing.Hare, m.SmesherID, m.SignedBytes(), m.Signature)
	})
}

// importCertificate has consensus validate and adopt the signatures of a certificate that are for its layer and block.
// It bans a peer whose certificate has no valid signature at all, and counts a fault for each peer that is now known to
// have lied.
func (s *Syncer) importCertificate(
	ctx context.Context, from peer.ID, c *certification, opinion wire.LayerOpinion, certificate *wire.Certificate,
) (accepted bool, err error) {
	pertinent := wire.Certificate{BlockID: *opinion.Certified, Signatures: block.Pertinent(certificate, c.layer)}
	result := validation.Result{Action: validation.Reject}
	if len(pertinent.Signatures) > 0 && !c.contradicts(opinion) {
		data := contract.LayerData{Layer: c.layer, Certificate: codec.MustEncode(&pertinent)}
		if result, err = bus.Request(ctx, s.deps.Bus, contract.ImportLayer(), data); err != nil {
			return false, fmt.Errorf("import: %w", err)
		}
	}
	accepted = result.Action == validation.Accept
	if !accepted && !s.hasValidSignature(certificate) {
		s.deps.Peers.Ban(from, ruleCertificate)
		return false, errUnavailable
	}
	// go-spacemesh also adopts and serves certificates with other signatures, so these prove no lie.
	allPertinent := len(pertinent.Signatures) == len(certificate.Signatures)
	doubted := result.Action == validation.Reject && allPertinent
	if accepted || doubted {
		for _, liar := range c.add(from, opinion, accepted) {
			s.deps.Peers.Fault(liar, ruleCertificate)
		}
	}
	return accepted, nil
}
