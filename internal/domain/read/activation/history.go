package activation

import (
	"context"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// PastStep is a step that an identity has begun. Publish is 0 for steps that belong to no ATX.
type PastStep struct {
	Publish wire.EpochID
	Step    Step
	Began   time.Time
	// Failure is the cause of its last failure; empty without one.
	Failure string
}

// StepHistory reads an identity's steps for the publish epochs from to to, and those without an
// epoch, ascending by time.
func StepHistory(ctx context.Context, q store.Querier, id wire.NodeID, from, to wire.EpochID) ([]PastStep, error) {
	return store.Query[PastStep](ctx, q, statement("step_history"), id, from, to).All()
}

// Signature is a slot that was signed, or a refusal. Only a refusal has At and Refusal.
type Signature struct {
	At      time.Time
	Slot    signing.Slot
	Hash    []byte
	Refusal string
}

// Signatures reads an identity's newest refusals, and then the highest signed slots of each kind.
func Signatures(ctx context.Context, q store.Querier, id wire.NodeID) ([]Signature, error) {
	out, err := store.Query[Signature](ctx, q, statement("refusals"), id).IntoNamed(func(s *Signature) store.Columns {
		return store.Columns{
			"at": &s.At, "kind": &s.Slot.Kind, "major": &s.Slot.Major, "minor": &s.Slot.Minor,
			"hash": &s.Hash, "detail": &s.Refusal,
		}
	}).All()
	if err != nil {
		return nil, err
	}
	marks, err := store.Query[[]byte](ctx, q, statement("signing_record"), id).OrZero()
	if err != nil {
		return nil, err
	}
	record, err := signing.DecodeRecord(signing.NoHistory, 0, marks)
	for slot, hash := range record.Marks() {
		if !wire.IsZero(hash) {
			out = append(out, Signature{Slot: slot, Hash: hash[:]})
		}
	}
	return out, err
}

// DataCommitment reads the commitment of an identity's PoST data; empty if there is none.
func DataCommitment(ctx context.Context, q store.Querier, id wire.NodeID) ([]byte, error) {
	return store.Query[[]byte](ctx, q, statement("commitment"), id).One()
}

// Coinbases reads the coinbases that single identities have instead of the node's.
func Coinbases(ctx context.Context, q store.Querier) ([]wire.Address, error) {
	return store.Query[wire.Address](ctx, q, statement("coinbases")).All()
}

// Events of incidents.
const (
	// IncidentRefused: the guard refused a signature; Kind is a signing.SlotKind.
	IncidentRefused = "refused"
	// IncidentMissed: the deadline of a registration or an ATX was missed, and no ATX was published since.
	IncidentMissed = "missed"
	// IncidentTask: a task of TaskKind failed.
	IncidentTask = "task"
	// IncidentLease: the identity's lease has expired.
	IncidentLease = "lease"
)

// Incident is something that recently went wrong for a local identity.
type Incident struct {
	Event      string
	Node       wire.NodeID
	Kind       uint8
	TaskKind   contract.TaskKind
	Text       string
	ErrorClass errclass.Class
	// Epoch is the one for which an ATX is missing; 0 for other incidents.
	Epoch wire.EpochID
	// Disk is the name of the disk of a failed task, if that is known, and At is when the task failed.
	Disk string
	At   time.Time
}

// Incidents reads the incidents of all identities.
// first is the first epoch with ballots.
func Incidents(ctx context.Context, q store.Querier, first wire.EpochID) ([]Incident, error) {
	return store.Query[Incident](ctx, q, statement("incidents"), first).All()
}

// Action is an operator's action in the audit. Result is nil until it is stored.
type Action struct {
	ID      int64
	At      time.Time
	Request contract.AuditRequest
	Result  *contract.AuditRequest
	// Running is set while the result only says that its work has started.
	Running bool
}

// RunningAction is an action whose work has started.
type RunningAction struct {
	ID int64
	At time.Time
	// Goal is an encoded contract.ActionGoal.
	Goal []byte
}

// RunningActions reads the actions that have no final result yet, ascending.
func RunningActions(ctx context.Context, q store.Querier) ([]RunningAction, error) {
	return store.Query[RunningAction](ctx, q, statement("running_actions")).All()
}

// RequestedTask is an identity's initialization, or the check that an operator has requested.
type RequestedTask struct {
	Node  wire.NodeID
	State contract.TaskState
	Error string
	// Ended is nil while it is open.
	Ended *time.Time
}

// RequestedTasks reads the PostInit or PostCheck tasks of some identities.
func RequestedTasks(
	ctx context.Context, q store.Querier, kind contract.TaskKind, ids []wire.NodeID,
) ([]RequestedTask, error) {
	return store.Query[RequestedTask](ctx, q, statement("requested_tasks"), kind, ids).All()
}

// EndedActions returns a number that grows whenever an action gets a result.
func EndedActions(ctx context.Context, q store.Querier) (int64, error) {
	return store.Query[int64](ctx, q, statement("ended_actions")).One()
}

// Actions reads the actions before an id, descending.
func Actions(ctx context.Context, q store.Querier, before int64, limit int) ([]Action, error) {
	return store.Query[Action](ctx, q, statement("actions"), before, limit).All()
}
