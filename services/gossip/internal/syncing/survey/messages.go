package survey

import (
	"time"

	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/wire"
)

// View is what the node looks like when a message arrives.
type View struct {
	Now       time.Time
	Epoch     wire.EpochID
	Connected []peer.ID
	// Gaps counts the gaps since the start of the node.
	Gaps int
	// Busy is set if ATXs have arrived since the last message, or wait for the node's own validation.
	Busy bool
}

// Message is a Tick, an Answer or WitnessedEpochs.
type Message interface{ isMessage() }

// Tick only brings a new View.
type Tick struct{}

// WitnessedEpochs is the reply to LoadEpochs. It has the epochs that no witness must list any more.
type WitnessedEpochs []wire.EpochID

// Answer is the result of one attempt at the task of an Ask.
type Answer struct {
	From     peer.ID
	Outcome  Outcome
	Evidence Evidence
}

func (Tick) isMessage()            {}
func (WitnessedEpochs) isMessage() {}
func (Answer) isMessage()          {}

// Outcome is how an attempt has ended. Each but Failed also ends the task.
type Outcome uint8

// Outcomes.
const (
	// Failed: another attempt follows.
	Failed Outcome = iota
	// Gone: the peer has disconnected.
	Gone
	// Useless: the peer would fail in the same way again.
	Useless
	// OmitsAll: the peer lists no ATX, although the node has some.
	OmitsAll
	// Partial: the node has all that the peer lists, but the peer is stale, or lists too little.
	Partial
	// Whole: the node has all that the peer lists, and the peer lists nearly all that the node had.
	Whole
)

// Evidence is what an attempt has shown, even if it has failed. A greater value supersedes a lesser one.
type Evidence uint8

// Levels of evidence.
const (
	NoEvidence Evidence = iota
	// WitnessRefused: a witness has replied to the request for its list with an error.
	WitnessRefused
	// PeerDelivered: the node has all or nearly all that a peer lists.
	PeerDelivered
	// WitnessDelivered: that peer is a witness.
	WitnessDelivered
)

// Lists names the epochs from First to Last that a poll asks for.
type Lists struct {
	First, Last wire.EpochID
	// Serial tells two polls of the same epochs apart. Each compares the lists with the ATXs that are stored by then.
	Serial int
}

// Effect is something that the actor must do.
type Effect interface{ isEffect() }

// Ask starts a task that fetches what a peer lists, and sends an Answer after each attempt.
type Ask struct {
	Peer  peer.ID
	Lists Lists
	Goal  Goal
	// IsWitness is set if the peer has proven that earlier in the survey.
	IsWitness bool
}

// StopTasks ends all tasks. None of their answers may arrive afterwards.
type StopTasks struct{}

// ReportListed states that the poll of the last two epochs has ended, with so many peers that have finished or not.
type ReportListed struct {
	ByWitness            bool
	Finished, Unfinished int
}

// LoadEpochs requests WitnessedEpochs.
type LoadEpochs struct{}

// RecordEpoch stores that a witness has delivered an older epoch.
type RecordEpoch struct{ Epoch wire.EpochID }

// ReportPruned states that the witnesses seem to have pruned an epoch. That holds until RecordEpoch, or until the end.
type ReportPruned struct{ Epoch wire.EpochID }

// ReportWitnessed states that witnesses have delivered all epochs.
type ReportWitnessed struct{}

func (Ask) isEffect()             {}
func (StopTasks) isEffect()       {}
func (ReportListed) isEffect()    {}
func (LoadEpochs) isEffect()      {}
func (RecordEpoch) isEffect()     {}
func (ReportPruned) isEffect()    {}
func (ReportWitnessed) isEffect() {}
