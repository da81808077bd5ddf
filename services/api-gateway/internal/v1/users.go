package v1

import (
	"context"
	"fmt"
	"time"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/live"
)

// The help texts tell an operator what an event means for an identity, and what to do after a failure. Clients show
// them to people, and must not parse them (spec 09 §8).
const (
	helpInitStart    = "Labels are being computed for all PoST data that this identity still lacks."
	helpInitComplete = "This identity has all its PoST data, and can prove its space from now on."
	helpInitFailed   = "This identity has no usable PoST data, because of the error in this event. " +
		"Run `smeshery status` for the cause and the remedy."

	helpServiceStarted = "Proofs can now be requested from this node's own post-service."
	helpServiceStopped = "This node's own post-service no longer takes requests for proofs."

	helpPostStart    = "The disk is busy now: this identity's labels are being searched for a proof of space."
	helpPostComplete = "The search has found this identity's proof of space, which goes into its next ATX."
	helpPostFailed   = "This attempt has produced no proof of space, and an ATX needs one. " +
		"Run `smeshery status` for the cause and the remedy."
	helpPostInvalid = "Other nodes would reject the proof of space that was found, so it is not used. " +
		"The likely cause is damaged labels, which `smeshery identity check-data` looks for."

	helpWaitRound  = "It is too early to join the next PoET round. There is nothing to do until the time in this event."
	helpRegistered = "This PoET has accepted the identity as a member of the round."
	helpWaitProof  = "The PoET round is running. This identity's disk is not needed for a proof before the round ends."
	helpDownloaded = "The result of this PoET's round has arrived. Its ticks measure the work that the PoET has done."
	helpBestProof  = "This identity's next ATX will name this PoET, because its round gives the most weight."

	helpPublished = "This identity's ATX was sent to the network. " +
		"Its weight counts in the target epoch, so it earns nothing before that epoch begins."
	helpBeacon        = "This epoch has its beacon now. Each identity's layers are drawn from this shared value."
	helpEligibilities = "These are the layers in which this identity can earn in this epoch. " +
		"Keep the node running and synced, because a layer that it misses pays nothing."
	helpProposal = "This identity has used its turn in this layer. " +
		"Whether that pays depends on the set of proposals on which hare agrees."

	helpMalfeasance = "The network has proof that this identity broke the protocol's rules, " +
		"so it will never earn again. Find out whether a second node has its key before you create a new identity."
)

// helpServiceUnknown is for an event that is not in the specification: other nodes report nothing.
const helpServiceUnknown = "A PoST service connected for identity %s, but this node does not have its key: " +
	"nothing is earned with its data. " +
	"Add the identity's key file to the node, or connect the PoST service to the node that has it."

// helpServiceUnproven is for another event that only Smeshery has.
const helpServiceUnproven = "The PoST service of identity %s did not prove when it was asked. " +
	"The node falls back to other PoST data of the identity: " +
	"on its own disks, or of another PoST service that connects. Make sure that the connected one is yours."

// helpCopied is for a third event that only Smeshery has.
const helpCopied = "Another node signs with the key of identity %s. This node signs nothing for it any more: " +
	"two nodes with one key cancel the identity. " +
	"Stop the other node, then stop this one and run `smeshery identity resume`."

// UserEvents translates events for AdminService.EventsStream (spec 09 §8). It reads the
// proofs against local identities from db.
func UserEvents(db store.Querier) live.Translate {
	return func(ctx context.Context, e contract.Event, body events.Body) ([]*pb.Event, error) {
		var out []*pb.Event
		switch b := body.(type) {
		case *events.LocalMalfeasance:
			proof, err := ownMalfeasance(ctx, db, b.Node)
			if err != nil {
				return nil, err
			}
			out = proof
		case *events.IdentityCopied:
			out = failureEvent(fmt.Sprintf(helpCopied, b.Node), nil)
		case *events.PoetWaitRound, *events.PoetRegistered, *events.PoetWaitProof, *events.PoetProofDownloaded,
			*events.PoetBestProof:
			out = poetEvents(b)
		case *events.InitStart, *events.InitComplete, *events.InitFailed, *events.PostServiceStarted,
			*events.PostServiceStopped,
			*events.PostServiceUnknown, *events.PostServiceUnproven, *events.PostStart, *events.PostComplete:
			out = postEvents(b)
		default:
			out = consensusEvents(body)
		}
		for _, event := range out {
			event.Timestamp = timestamppb.New(e.At)
		}
		return out, nil
	}
}

func ownMalfeasance(ctx context.Context, db store.Querier, node wire.NodeID) ([]*pb.Event, error) {
	proofs, err := activation.ProofsOf(ctx, db, []wire.NodeID{node})
	if err != nil {
		return nil, err
	}
	proof := &pb.MalfeasanceProof{}
	if len(proofs) > 0 {
		proof = evidence(node, proofs[0].Proof, withoutProofBytes)
	}
	return one(helpMalfeasance, &pb.Event_Malfeasance{Malfeasance: &pb.EventMalfeasance{Proof: proof}}), nil
}

func one(help string, details pb.IsEventDetails) []*pb.Event {
	return []*pb.Event{{Help: help, Details: details}}
}

func failureEvent(help string, details pb.IsEventDetails) []*pb.Event {
	return []*pb.Event{{Failure: true, Help: help, Details: details}}
}

func until(t time.Time) *timestamppb.Timestamp { return timestamppb.New(t) }

func postEvents(body events.Body) []*pb.Event {
	switch b := body.(type) {
	case *events.InitStart:
		return one(helpInitStart, &pb.Event_InitStart{
			InitStart: &pb.EventInitStart{Smesher: b.Node[:], Commitment: b.Commitment[:]},
		})
	case *events.InitComplete:
		return one(helpInitComplete, &pb.Event_InitComplete{InitComplete: &pb.EventInitComplete{Smesher: b.Node[:]}})
	case *events.InitFailed:
		return failureEvent(helpInitFailed, &pb.Event_InitFailed{InitFailed: &pb.EventInitFailed{
			Smesher: b.Node[:], Commitment: b.Commitment[:], Error: b.Error,
		}})
	case *events.PostServiceStarted:
		return one(helpServiceStarted, &pb.Event_PostServiceStarted{PostServiceStarted: &pb.EventPostServiceStarted{}})
	case *events.PostServiceStopped:
		return one(helpServiceStopped, &pb.Event_PostServiceStopped{PostServiceStopped: &pb.EventPostServiceStopped{}})
	case *events.PostServiceUnknown: // the API has no type for it, so clients see a help text alone
		return failureEvent(fmt.Sprintf(helpServiceUnknown, b.Node), nil)
	case *events.PostServiceUnproven:
		return failureEvent(fmt.Sprintf(helpServiceUnproven, b.Node), nil)
	case *events.PostStart:
		return one(helpPostStart, &pb.Event_PostStart{
			PostStart: &pb.EventPostStart{Smesher: b.Node[:], Challenge: b.Challenge[:]},
		})
	case *events.PostComplete:
		return postComplete(b)
	}
	return nil
}

func postComplete(b *events.PostComplete) []*pb.Event {
	details := &pb.EventPostComplete{Smesher: b.Node[:]}
	switch {
	case b.Invalid:
		return failureEvent(helpPostInvalid, &pb.Event_PostComplete{PostComplete: details})
	case b.Failed:
		return failureEvent(helpPostFailed, &pb.Event_PostComplete{PostComplete: details})
	}
	details.Challenge = b.Challenge[:]
	return one(helpPostComplete, &pb.Event_PostComplete{PostComplete: details})
}

// poetEvents returns deprecated events beside those that replace them.
func poetEvents(body events.Body) []*pb.Event {
	switch b := body.(type) {
	case *events.PoetWaitRound:
		//nolint:staticcheck // old clients read it
		deprecated := one(helpWaitRound, &pb.Event_PoetWaitRound{PoetWaitRound: &pb.EventPoetWaitRound{
			Current: uint32(b.Current), Publish: uint32(b.Publish), Wait: durationpb.New(b.Wait),
			Until: until(b.Until), Smesher: b.Node[:],
		}})
		current := one(helpWaitRound, &pb.Event_WaitingForPoetRegistrationWindow{
			WaitingForPoetRegistrationWindow: &pb.EventWaitingForPoETRegistrationWindow{
				Current: uint32(b.Current), Publish: uint32(b.Publish), RoundEnd: until(b.Until), Smesher: b.Node[:],
			},
		})
		return append(deprecated, current...)
	case *events.PoetRegistered:
		return one(helpRegistered, &pb.Event_RegisteredInPoet{RegisteredInPoet: &pb.EventRegisteredInPoet{
			Url: b.URL, Smesher: b.Node[:], RoundId: b.Round,
		}})
	case *events.PoetWaitProof:
		//nolint:staticcheck // old clients read it
		deprecated := one(helpWaitProof, &pb.Event_PoetWaitProof{PoetWaitProof: &pb.EventPoetWaitProof{
			Publish: uint32(b.Publish), Target: uint32(b.Target), Wait: durationpb.New(b.Wait),
			Until: until(b.Until), Smesher: b.Node[:],
		}})
		current := one(helpWaitProof,
			&pb.Event_WaitingForPoetRoundEnd{WaitingForPoetRoundEnd: &pb.EventWaitingForPoETRoundEnd{
				Publish: uint32(b.Publish), Target: uint32(b.Target), RoundEnd: until(b.Until), Smesher: b.Node[:],
			}})
		return append(deprecated, current...)
	case *events.PoetProofDownloaded:
		return one(helpDownloaded,
			&pb.Event_ProofDownloadedFromPoet{ProofDownloadedFromPoet: &pb.EventProofDownloadedFromPoet{
				Url: b.URL, RoundId: b.Round, Ticks: b.Ticks,
			}})
	case *events.PoetBestProof:
		return one(helpBestProof, &pb.Event_BestProofSelected{BestProofSelected: &pb.EventBestProofSelected{
			Url: b.URL, RoundId: b.Round, Ticks: b.Ticks, Smesher: b.Node[:],
		}})
	}
	return nil
}

func consensusEvents(body events.Body) []*pb.Event {
	switch b := body.(type) {
	case *events.ATXPublished:
		return one(helpPublished, &pb.Event_AtxPublished{AtxPublished: &pb.EventAtxPubished{
			Current: uint32(b.Publish), Target: uint32(b.Publish) + 1, Id: b.ID[:],
			Wait: durationpb.New(b.Wait), Until: until(b.Until), Smesher: b.Node[:],
		}})
	case *events.Beacon:
		return one(helpBeacon, &pb.Event_Beacon{Beacon: &pb.EventBeacon{Epoch: uint32(b.Epoch), Beacon: b.Beacon[:]}})
	case *events.Eligibilities:
		details := &pb.EventEligibilities{
			Epoch: uint32(b.Epoch), Beacon: b.Beacon[:], Atx: b.ATX[:],
			ActiveSetSize: b.ActiveSetSize, Smesher: b.Node[:],
		}
		for _, slot := range b.Slots {
			details.Eligibilities = append(details.Eligibilities, &pb.ProposalEligibility{
				Layer: uint32(slot.Layer), Count: slot.Count,
			})
		}
		return one(helpEligibilities, &pb.Event_Eligibilities{Eligibilities: details})
	case *events.Proposal:
		if b.Status == events.ProposalCreated {
			return one(helpProposal, &pb.Event_Proposal{Proposal: &pb.EventProposal{
				Layer: uint32(b.Layer), Proposal: b.ID[:], Smesher: b.Node[:],
			}})
		}
	}
	return nil
}
