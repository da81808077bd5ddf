package activation

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Step is the state of an identity, which is usually a step towards its next ATX (spec 04 §5.2). Its values are the
// names of the enum smeshery.v1.IdentityState, and the table accepts no others.
type Step string

// Steps in their order. In StepWaitData a proof is needed, but no connected post-service or
// post-worker has the data.
const (
	// StepStopped: smeshing is stopped.
	StepStopped     Step = "stopped"
	StepWaitData    Step = "waiting_for_data"
	StepInit        Step = "initializing"
	StepInitialPost Step = "initial_proof"
	StepWaitSync    Step = "waiting_for_sync"
	StepWaitWindow  Step = "waiting_for_window"
	StepRegister    Step = "registering"
	StepWaitPoet    Step = "waiting_for_poet"
	StepProve       Step = "proving"
	StepWaitPublish Step = "waiting_to_publish"
	StepPublish     Step = "publishing"
	StepPublished   Step = "published"
	// StepHalted and StepRetired are the signing states in which an identity has no step. Message has the reason.
	StepHalted  = Step(signing.Halted)
	StepRetired = Step(signing.Retired)
	// StepChainBroken is stored for an identity whose last ATX neither the node nor its peers have. Steps returns it as
	// StepHalted.
	StepChainBroken Step = "chain_broken"
	// StepPending means that an imported identity has not begun its first step. StepNoKey means that no running
	// activation has its key. Such an identity has no worker that could store its step, so the gateway derives both.
	StepPending Step = "pending"
	StepNoKey   Step = "no_key"
)

// WorkerSteps are the steps of an identity that smeshes, in their order.
var WorkerSteps = []Step{
	StepWaitData, StepInit, StepInitialPost, StepWaitSync, StepWaitWindow, StepRegister, StepWaitPoet, StepProve,
	StepWaitPublish, StepPublish, StepPublished,
}

// States are all steps that clients see, in their order.
var States = slices.Concat([]Step{StepPending}, WorkerSteps, []Step{StepStopped, StepHalted, StepRetired, StepNoKey})

// Silent reports whether the identity is halted or retired.
func (s Step) Silent() bool { return s == StepHalted || s == StepRetired }

// Proving reports whether the step needs a PoST proof. PostInfoService reports this state, in which
// post-services are started (spec 04 §6.6).
func (s Step) Proving() bool { return s == StepInitialPost || s == StepProve || s == StepWaitData }

// IdentityStep is the current step of an identity.
type IdentityStep struct {
	Node wire.NodeID
	// Name is the name of the key file.
	Name    string
	Step    Step
	Publish wire.EpochID
	// Until is the expected end of the step; zero if unknown.
	Until time.Time
	Since time.Time
	// Message is why the identity does not advance; empty if it does.
	Message      string
	MessageClass errclass.Class
	// Remote is set if a post-service has to provide the data; otherwise post-workers initialize
	// it.
	Remote bool
	// Connected is set if the post-service is connected. Units is the size of the data at the post-service,
	// or else on a post-worker's disk; 0 without data.
	Connected bool
	Units     uint32
	// Unavailable is set if data on a post-worker's disk is missing or damaged; Message has the
	// reason.
	Unavailable bool
	// WrongCommitment is set if the data, complete or not, is bound to another ATX than the identity is.
	WrongCommitment bool
}

// Data describes where the identity's PoST data is.
func (s *IdentityStep) Data() string {
	switch {
	case s.Connected:
		return fmt.Sprintf("at its post-service, units: %d", s.Units)
	case s.Units > 0:
		return fmt.Sprintf("at a post-worker, units: %d", s.Units)
	case s.Unavailable:
		return "missing or damaged"
	case s.Remote:
		return "post-service not connected"
	}
	return "not initialized"
}

// Steps reads the steps of all identities, sorted by name.
func Steps(ctx context.Context, q store.Querier) ([]IdentityStep, error) {
	rows, err := store.Query[stepRow](ctx, q, statement("steps")).IntoNamed((*stepRow).columns).All()
	if err != nil {
		return nil, err
	}
	var steps []IdentityStep
	for i := range rows {
		step, err := rows[i].forClients()
		if err != nil {
			return nil, err
		}
		steps = append(steps, step)
	}
	return steps, nil
}

// stepRow is a step as the identity's worker has stored it.
type stepRow struct {
	IdentityStep
	untilNanos int64
}

func (r *stepRow) columns() store.Columns {
	return store.Columns{
		"node_id":          &r.Node,
		"name":             &r.Name,
		"step":             &r.Step,
		"publish_epoch":    &r.Publish,
		"until":            &r.untilNanos,
		"message":          &r.Message,
		"message_class":    &r.MessageClass,
		"since":            &r.Since,
		"remote":           &r.Remote,
		"connected":        &r.Connected,
		"units":            &r.Units,
		"unavailable":      &r.Unavailable,
		"wrong_commitment": &r.WrongCommitment,
	}
}

// forClients returns the step that clients see for a stored step.
func (r *stepRow) forClients() (IdentityStep, error) {
	step := r.IdentityStep
	if r.untilNanos != 0 {
		step.Until = time.Unix(0, r.untilNanos)
	}
	switch {
	case r.Step.Proving() && r.Units == 0: // the data has gone since the step began
		step.Step = StepWaitData
	case r.Step == StepChainBroken:
		step.Step = StepHalted
	case r.Step.Silent(): // the row has the code of the reason, and people need its text
		var reason signing.Reason
		if err := reason.Scan(r.Message); err != nil {
			return IdentityStep{}, err
		}
		step.Message = reason.Message()
	}
	return step, nil
}

// KeyNames returns the names that key files have or have had, and whether an identity that is not retired has each.
func KeyNames(ctx context.Context, q store.Querier) (map[string]bool, error) {
	return store.Map[string, bool](ctx, q, statement("key_names"))
}

// Names returns the names of the key files of the identities that the node has or had.
func Names(ctx context.Context, q store.Querier) (map[wire.NodeID]string, error) {
	return store.Map[wire.NodeID, string](ctx, q, statement("names"))
}
