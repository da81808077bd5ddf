package tasks

import (
	"context"
	"fmt"
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm/inventory"
)

// kindSpec declares what the queue does for one kind of task. Only verify is required.
type kindSpec struct {
	// key tells the tasks of one identity apart. Without it, an identity has one task of the kind.
	key func(*submission) []byte
	// submitDue submits periodic tasks for an idle worker that asks for the kind, so that they never pile up.
	submitDue func(*Queue, context.Context, *requester) (submitted bool, _ error)
	// fillFromPlan gives a task that package inventory has planned its input.
	fillFromPlan func(*reconciliation, context.Context, *inventory.Plan, *submission) error

	// verify checks the result of a worker before it is stored.
	verify func(q *Queue, t *task, result []byte) error
	// These hooks store what the end of an attempt says about the task's copy, in the same transaction.
	onComplete, onFail, onRetry, onReject hook

	// followsUsedCopy: the task starts again when its identity switches to another copy.
	followsUsedCopy bool
	// wakesOnNewPlan: a changed plan may make such a task available, so workers are notified.
	wakesOnNewPlan bool
	// stopsWithIdentity: Queue.Cancel cancels it.
	stopsWithIdentity bool
	// acceptsLateResult: the used copy may deliver the result after the deadline, or after its worker was lost.
	acceptsLateResult bool
	// keepsAge: the task keeps its time of creation when it is resubmitted.
	keepsAge bool
	// keptForever: the ended task is not deleted for its age.
	keptForever bool
}

type hook func(*completion, context.Context) error

// specOf returns the declaration of a kind. The functions of each kind are in its file kind_NAME.go.
func specOf(kind contract.TaskKind) kindSpec {
	switch kind {
	case contract.PostInit:
		return kindSpec{
			fillFromPlan:      (*reconciliation).fillInit,
			verify:            decoded((*Queue).verifyInit),
			onComplete:        (*completion).storeInitializedCopy,
			onRetry:           (*completion).releaseDiskIfAsked,
			onReject:          (*completion).releaseDisk,
			wakesOnNewPlan:    true,
			stopsWithIdentity: true,
			keptForever:       true, // the API shows its options
		}
	case contract.PostProve:
		return kindSpec{
			key:               proofKey,
			fillFromPlan:      (*reconciliation).fillTrialProof,
			verify:            decoded((*Queue).verifyProof),
			onComplete:        (*completion).storeProof,
			onFail:            (*completion).storeFailedProof,
			onReject:          (*completion).storeFailedProof,
			followsUsedCopy:   true,
			wakesOnNewPlan:    true,
			stopsWithIdentity: true,
			acceptsLateResult: true, // a proof may have taken days
			keepsAge:          true, // a failing post-service must not renew its head start
		}
	case contract.K2Pow:
		return kindSpec{
			key:               inputAsKey,
			verify:            decoded((*Queue).verifyK2Pow),
			stopsWithIdentity: true,
		}
	case contract.PostDelete:
		return kindSpec{
			verify:         (*Queue).verifyIdentity,
			onComplete:     (*completion).storeDeletion,
			wakesOnNewPlan: true,
		}
	case contract.PostCheck:
		return kindSpec{
			key:             checkKey,
			submitDue:       (*Queue).submitSample,
			verify:          (*Queue).verifyIdentity,
			onComplete:      (*completion).storePassedCheck,
			onFail:          (*completion).storeFailedCheck,
			followsUsedCopy: true,
			wakesOnNewPlan:  true,
		}
	case contract.PostRepair:
		return kindSpec{
			fillFromPlan:   (*reconciliation).fillRepair,
			verify:         decoded((*Queue).verifyRepair),
			onComplete:     (*completion).storeRepair,
			wakesOnNewPlan: true,
		}
	case contract.PostRehearse:
		return kindSpec{
			submitDue:       (*Queue).submitRehearsals,
			verify:          decoded((*Queue).verifyRehearsal),
			onComplete:      (*completion).storeRehearsal,
			followsUsedCopy: true,
		}
	case contract.PostHide:
		return kindSpec{
			key:    hashOfInput,
			verify: (*Queue).verifyIdentity,
			onFail: (*completion).replanAfterwards,
		}
	case contract.PostChecksum:
		return kindSpec{
			key:        hashOfInput,
			verify:     decoded((*Queue).verifyChecksums),
			onComplete: (*completion).storeUsedChecksums,
			onFail:     (*completion).storeFailedRead,
		}
	}
	panic(fmt.Sprintf("task kind %d has no declaration", kind)) // Acquire refuses the unknown kinds of workers
}

func inputAsKey(s *submission) []byte { return s.input }

// kindsWith returns the kinds whose declaration has a property.
func kindsWith(property func(kindSpec) bool) []contract.TaskKind {
	return slices.DeleteFunc(contract.TaskKinds(), func(kind contract.TaskKind) bool { return !property(specOf(kind)) })
}

// kindNames returns some kinds as the argument of a statement.
func kindNames(kinds ...contract.TaskKind) (names []string) {
	for _, kind := range kinds {
		names = append(names, kind.String())
	}
	return names
}
