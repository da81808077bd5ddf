package importer

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/app/gospacemesh"
	"github.com/smeshery/smeshery/internal/poet/poetclient"
	"github.com/smeshery/smeshery/pkg/wire"
)

// progress reads the identity's progress towards its next ATX. Progress for an epoch that has
// passed is not imported.
func (r *reader) progress(ctx context.Context, i *Identity) error {
	p, err := r.node.Progress(ctx, i.Records.Identity)
	i.Records.Progress = p
	if err != nil || p.Challenge == nil {
		return err
	}
	i.Publish = wire.EpochID(p.Challenge.PublishEpoch)
	isFinished := i.Last != nil && i.Last.PublishEpoch >= i.Publish && p.NIPoST == nil
	switch {
	case i.Publish < r.epoch:
		i.dropChallenge("expired according to this machine's clock")
	case gospacemesh.IsFinal(i.Last):
		i.dropChallenge("not imported: it is for a go-spacemesh v1.8 ATX")
	case isFinished:
		i.dropChallenge("published")
	case p.Challenge.PoetRef == nil:
		p.NIPoST = nil
		return r.registrations(i)
	default:
		return cmp.Or(r.registrations(i), r.addProofs(ctx, i))
	}
	return nil
}

// dropChallenge leaves the ATX that is under way out of the import.
func (i *Identity) dropChallenge(why string) {
	p := i.Records.Progress
	p.Challenge = nil
	p.Registrations = nil
	p.NIPoST = nil
	p.PoetProof = nil
	i.Step = why
	i.Coinbase = nil
}

// registrations normalizes the addresses of the PoETs, and notes those that this node would have to know.
func (r *reader) registrations(i *Identity) error {
	progress := i.Records.Progress
	i.Step = "challenge built"
	var names []string
	for n := range progress.Registrations {
		registration := &progress.Registrations[n]
		client, err := poetclient.New(poetclient.Config{Address: registration.Poet})
		if err != nil {
			return fmt.Errorf("registration: %w", err)
		}
		registration.Poet = client.Address()
		names = append(names, client.Address())
		i.Step = "registered with " + strings.Join(names, ", ")
		awaitsProof := progress.Challenge.PoetRef == nil
		isUnknownHere := r.PoETs != nil && !slices.Contains(r.PoETs, registration.Poet)
		if awaitsProof && isUnknownHere {
			i.Missing = append(i.Missing,
				"PoET "+registration.Poet+" in main.poet-servers, at this address or a new one")
		}
	}
	return nil
}

// addProofs adds the selected PoET proof, and the PoST proof for it. If the database lacks the
// PoET proof, this node selects one again, unless there is a PoST proof.
func (r *reader) addProofs(ctx context.Context, identity *Identity) error {
	progress := identity.Records.Progress
	nipost := progress.NIPoST
	ref := wire.PoetProofRef(progress.Challenge.PoetRef)
	proof, known := r.proofs[ref]
	if !known {
		var err error
		if proof, err = r.node.PoetProof(ctx, ref); err != nil {
			return err
		}
		r.proofs[ref] = proof
	}
	if proof == nil && nipost == nil {
		progress.Challenge.PoetRef = nil
		progress.Challenge.MemberIndex = nil
		progress.Challenge.MemberNodes = nil
		return nil
	}
	identity.Step = "PoET proof selected"
	if proof != nil {
		progress.PoetProof = proof.Blob
	} else {
		identity.Missing = append(identity.Missing,
			fmt.Sprintf("PoET proof %v: its ATX waits until this node has it", ref))
	}
	if nipost == nil {
		return nil
	}
	// The ATX may have been signed already, so it must get the same coinbase.
	coinbase := r.Coinbase
	if identity.Last != nil {
		coinbase = identity.Last.Coinbase
	}
	identity.Step = "NIPoST stored"
	identity.Coinbase = &coinbase
	nipost.Coinbase = slices.Clone(coinbase[:])
	if identity.Last != nil && identity.Last.PublishEpoch == wire.EpochID(progress.Challenge.PublishEpoch) {
		identity.Step = "published, to be republished unchanged"
	}
	return nil
}
