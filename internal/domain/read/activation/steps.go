package activation

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Step is the step of an identity towards its next ATX (spec 04 §5.2).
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
	// StepPending is that of an imported identity before its first step, and StepNoKey that of one whose key no running
	// activation has. They have no worker that could store them.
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

// IdentityStep is the present step of an identity.
type IdentityStep struct {
	Node wire.NodeID
	// Name is that of the key file.
	Name    string
	Step    Step
	Publish wire.EpochID
	// Until is the expected end of the step; zero if unknown.
	Until time.Time
	Since time.Time
	// Message is why the identity does not advance; empty if it does.
	Message string
	// Remote is set if a post-service has to provide the data; otherwise post-workers initialize
	// it.
	Remote bool
	// Connected is set if the post-service is connected. Units is the size of its data, or of
	// that on a post-worker's disk; 0 without data.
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
	var until int64
	var out []IdentityStep
	rows := store.Query[IdentityStep](ctx, q, statement("steps")).Into(func(i *IdentityStep) []any {
		return []any{
			&i.Node, &i.Name, &i.Step, &i.Publish, &until, &i.Message, &i.Since, &i.Remote, &i.Connected, &i.Units,
			&i.Unavailable, &i.WrongCommitment,
		}
	})
	for s, err := range rows.Stream() {
		if until != 0 {
			s.Until = time.Unix(0, until)
		}
		if s.Step.Proving() && s.Units == 0 {
			s.Step = StepWaitData
		}
		if s.Step.Silent() {
			var reason signing.Reason
			err = reason.Scan(s.Message)
			s.Message = reason.Message()
		} else if s.Step == StepChainBroken {
			s.Step = StepHalted
		}
		if err != nil {
			return nil, err
		}
		out = append(out, s)
	}
	return out, nil
}
