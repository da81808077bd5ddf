package importer

import (
	"cmp"
	"context"
	"fmt"
	"math"

	"github.com/smeshery/smeshery/app/gospacemesh"
	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/internal/domain/records"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// signed collects the slots that were signed according to the databases.
type signed struct {
	verifier signing.Verifier
	doc      *records.Document
}

// add records a slot. It returns an error if the signature is invalid on this network.
func (s *signed) add(r signing.Request, domain signing.Domain, body []byte, signature wire.EdSignature) error {
	slot := r.Slot()
	if !s.verifier.Verify(domain, s.doc.Identity, body, signature) {
		return fmt.Errorf("%v: invalid signature for this network", slot)
	}
	hash, err := signing.SigningHash(s.verifier.Prefix(), r)
	if err != nil {
		return err
	}
	s.doc.Add(slot, hash)
	return nil
}

// atxsAndBallots records ATXs, and all ballots that refer to them.
func (s *signed) atxsAndBallots(ctx context.Context, old *gospacemesh.Node, atxs []history.ATX) error {
	for _, atx := range atxs {
		if err := s.atx(&atx); err != nil {
			return err
		}
		ballots, err := old.Ballots(ctx, atx.ID)
		if err != nil {
			return err
		}
		for _, ballot := range ballots {
			if err := s.ballot(&ballot); err != nil {
				return err
			}
		}
	}
	return nil
}

// atx records an ATX. If it is from a checkpoint, without its bytes, its epoch is
// closed.
func (s *signed) atx(a *history.ATX) error {
	if len(a.Blob) == 0 {
		s.doc.Close(signing.SlotATX, uint32(a.PublishEpoch))
		return nil
	}
	if a.Version == 1 {
		m := new(wire.ActivationTxV1)
		if err := codec.Decode(a.Blob, m); err != nil {
			return fmt.Errorf("atx %v: %w", a.ID, err)
		}
		return s.add(signing.SignATXv1{ATX: m}, signing.ATX, m.SignedBytes(), m.Signature)
	}
	m := new(wire.ActivationTxV2)
	if err := codec.Decode(a.Blob, m); err != nil {
		return fmt.Errorf("atx %v: %w", a.ID, err)
	}
	if gospacemesh.IsFinal(a) {
		return s.finalATX(a, m.Signature)
	}
	return s.add(signing.SignATXv2{ATX: m}, signing.ATX, m.SignedBytes(), m.Signature)
}

func (s *signed) ballot(b *history.Ballot) error {
	m := new(wire.Ballot)
	if err := codec.Decode(b.Blob, m); err != nil {
		return fmt.Errorf("ballot %v: %w", b.ID, err)
	}
	if m.SmesherID != s.doc.Identity {
		return nil
	}
	return s.add(signing.SignBallot{Meta: wire.BallotMetadata{Layer: m.Layer, MsgHash: m.Hash()}}, signing.Ballot,
		m.SignedBytes(), m.Signature)
}

// marriage records the identity's marriage, of which there can only be one.
func (s *signed) marriage(ctx context.Context, old *gospacemesh.Node) error {
	wedding, err := old.Wedding(ctx, s.doc.Identity)
	if err != nil || wedding == nil {
		return err
	}
	if a, err := old.ATX(ctx, wedding.ATX); err != nil || gospacemesh.IsFinal(a) {
		return cmp.Or(err, ErrMarried)
	}
	if wedding.Target == nil {
		s.doc.Close(signing.SlotMarriage, math.MaxUint32)
		return nil
	}
	hash, err := signing.SigningHash(s.verifier.Prefix(), signing.SignMarriage{Publisher: *wedding.Target})
	s.doc.Add(signing.Slot{Kind: signing.SlotMarriage}, hash)
	return err
}

// certifications reads the certify messages of all identities from certificates.
func certifications(ctx context.Context, old *gospacemesh.Node, slotsOf map[wire.NodeID]*signed) error {
	var problem error
	err := old.Certificates(ctx, func(c *history.Certificate) {
		certificate := new(wire.Certificate)
		if err := codec.Decode(c.Blob, certificate); err != nil {
			problem = fmt.Errorf("certificate of layer %d: %w", c.Layer, err)
			return
		}
		for i := range certificate.Signatures {
			vote := &certificate.Signatures[i]
			if slots := slotsOf[vote.SmesherID]; slots != nil {
				if err := slots.add(signing.SignCertify{Content: vote.CertifyContent}, signing.Hare, vote.SignedBytes(),
					vote.Signature); err != nil {
					problem = err
				}
			}
		}
	})
	if err != nil {
		return err
	}
	return problem
}
