package importer

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/app/tools/source"
	"github.com/smeshery/smeshery/internal/engine/poetclient"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation"
)

// progress reads the identity's progress towards its next ATX. Progress for an epoch that has
// passed is not imported.
func (r *reader) progress(ctx context.Context, i *Identity) error {
	id, p := i.Records.Identity, new(activation.RecordsProgress)
	i.Records.Progress = p
	post, err := r.node.InitialPost(ctx, id)
	if err != nil {
		return err
	}
	if post != nil {
		p.InitialPost = &activation.RecordsInitialPost{
			Nonce: int64(post.Post.Nonce), Indices: post.Post.Indices,
			Pow: int64(post.Post.Pow), Challenge: post.Challenge[:],
			Units: int64(post.Units), Commitment: post.Commitment[:], VRFNonce: int64(post.VRFNonce),
		}
	}
	certificates, err := r.node.PoetCertificates(ctx, id)
	if err != nil {
		return err
	}
	for _, c := range certificates {
		p.Certificates = append(p.Certificates, activation.RecordsCertificate{
			Certifier: c.Certifier, Data: c.Data, Signature: c.Signature,
		})
	}
	c, err := r.node.Challenge(ctx, id)
	if err != nil || c == nil {
		return err
	}
	i.Publish = c.Publish
	published := i.Last != nil && i.Last.PublishEpoch >= c.Publish
	n, err := r.node.NIPoST(ctx, id)
	switch {
	case err != nil:
		return err
	case c.Publish < r.epoch:
		i.Step = "expired by this machine's clock"
		return nil
	case i.Last.IsFinal():
		i.Step = "not imported: it is for an ATX of go-spacemesh v1.8"
		return nil
	case published && n == nil:
		i.Step = "published"
		return nil
	}
	p.Challenge = challenge(c)
	if err := r.registrations(ctx, i); err != nil {
		return err
	}
	at := c.Poet
	if n != nil && n.Poet != nil {
		at = n.Poet // the challenge's may be missing after a failed write
	}
	if at != nil {
		return r.proved(ctx, i, at, n)
	}
	for _, g := range p.Registrations {
		if r.PoETs != nil && !slices.Contains(r.PoETs, g.Poet) {
			i.Missing = append(i.Missing, fmt.Sprintf("PoET %s in main.poet-servers, at this address or a new one",
				g.Poet))
		}
	}
	return nil
}

func challenge(c *source.Challenge) *activation.RecordsChallenge {
	out := &activation.RecordsChallenge{
		PublishEpoch: uint32(c.Publish), Sequence: int64(c.Sequence), Positioning: c.Positioning[:],
	}
	if c.Previous != nil {
		out.Previous = c.Previous[:]
		return out
	}
	if c.Commitment != nil {
		out.Commitment = c.Commitment[:]
	}
	out.Nonce, out.Indices, out.Pow = new(int64(c.Initial.Nonce)), c.Initial.Indices, new(int64(c.Initial.Pow))
	return out
}

func (r *reader) registrations(ctx context.Context, i *Identity) error {
	found, err := r.node.Registrations(ctx, i.Records.Identity)
	if err != nil {
		return err
	}
	i.Step = "challenge built"
	var names []string
	for _, g := range found {
		client, err := poetclient.New(poetclient.Config{Address: g.Address})
		if err != nil {
			return fmt.Errorf("registration: %w", err)
		}
		i.Records.Progress.Registrations = append(i.Records.Progress.Registrations, activation.RecordsRegistration{
			Poet: client.Address(), Challenge: g.Challenge[:], Round: g.Round, RoundEnd: time.Unix(g.End, 0).UnixNano(),
		})
		names = append(names, client.Address())
		i.Step = "registered with " + strings.Join(names, ", ")
	}
	return nil
}

// proved adds the selected PoET proof, and the PoST proof for it. If the database lacks the
// PoET proof, this node selects one again, unless there is a PoST proof.
func (r *reader) proved(ctx context.Context, i *Identity, at *source.PoetMembership, n *source.NIPoST) error {
	p := i.Records.Progress
	proof, known := r.proofs[at.Ref]
	if !known {
		var err error
		if proof, err = r.node.PoetProof(ctx, at.Ref); err != nil {
			return err
		}
		r.proofs[at.Ref] = proof
	}
	if proof == nil && n == nil {
		return nil
	}
	p.Challenge.PoetRef, p.Challenge.MemberIndex = at.Ref[:], new(int64(at.Membership.LeafIndex))
	for k := range at.Membership.Nodes {
		p.Challenge.MemberNodes = append(p.Challenge.MemberNodes, at.Membership.Nodes[k][:]...)
	}
	i.Step = "PoET proof selected"
	if proof != nil {
		p.PoetProof = proof.Blob
	} else {
		i.Missing = append(i.Missing, fmt.Sprintf("PoET proof %v: its ATX waits until this node has it", at.Ref))
	}
	if n == nil {
		return nil
	}
	// The ATX may have been signed already, so it must get the same coinbase.
	coinbase := r.coinbase
	if i.Last != nil {
		coinbase = i.Last.Coinbase
	}
	i.Step, i.Coinbase = "NIPoST stored", &coinbase
	p.NIPoST = &activation.RecordsNIPoST{
		Nonce: int64(n.Post.Nonce), Indices: n.Post.Indices,
		Pow: int64(n.Post.Pow), LabelsPerUnit: int64(n.LabelsPerUnit),
		Units: int64(n.Units), VRFNonce: int64(n.VRFNonce), Coinbase: append([]byte{}, coinbase[:]...),
	}
	if i.Last != nil && i.Last.PublishEpoch == wire.EpochID(p.Challenge.PublishEpoch) {
		i.Step = "published, to be republished unchanged"
	}
	return nil
}
