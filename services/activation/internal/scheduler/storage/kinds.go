package storage

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// kindSpec has the functions that prepare the tasks of one kind, and store their results. Only verify is required.
type kindSpec struct {
	// key tells the tasks of one identity apart. Without it, an identity has one task of the kind.
	key func(*tasks.Submission) []byte
	// submitDue submits periodic tasks for an idle worker that asks for the kind, so that they never pile up.
	submitDue func(*Controller, context.Context, *tasks.Requester) (submitted bool, _ error)
	// fillFromPlan gives a task that package inventory has planned its input.
	fillFromPlan func(*reconciliation, context.Context, *inventory.Plan, *tasks.Submission) error

	// verify checks the result of a worker before it is stored.
	verify func(ctl *Controller, t *tasks.Task, result []byte) error
	// These hooks store what the end of an attempt says about the task's copy, in the same transaction.
	onComplete, onFail, onRetry, onReject hook
}

type hook func(*completion, context.Context) error

// specOf returns the functions of a kind, which are in its file kind_NAME.go.
func specOf(kind contract.TaskKind) kindSpec {
	switch kind {
	case contract.PostInit:
		return kindSpec{
			fillFromPlan: (*reconciliation).fillInit,
			verify:       decoded((*Controller).verifyInit),
			onComplete:   (*completion).storeInitializedCopy,
			onRetry:      (*completion).releaseDiskIfAsked,
			onReject:     (*completion).releaseDisk,
		}
	case contract.PostProve:
		return kindSpec{
			key:          proofKey,
			fillFromPlan: (*reconciliation).fillTrialProof,
			verify:       decoded((*Controller).verifyProof),
			onComplete:   (*completion).storeProof,
			onFail:       (*completion).storeFailedProof,
			onReject:     (*completion).storeFailedProof,
		}
	case contract.K2Pow:
		return kindSpec{
			key:    inputAsKey,
			verify: decoded((*Controller).verifyK2Pow),
		}
	case contract.PostDelete:
		return kindSpec{
			verify:     (*Controller).verifyIdentity,
			onComplete: (*completion).storeDeletion,
		}
	case contract.PostCheck:
		return kindSpec{
			key:        checkKey,
			submitDue:  (*Controller).submitSample,
			verify:     (*Controller).verifyIdentity,
			onComplete: (*completion).storePassedCheck,
			onFail:     (*completion).storeFailedCheck,
		}
	case contract.PostRepair:
		return kindSpec{
			fillFromPlan: (*reconciliation).fillRepair,
			verify:       decoded((*Controller).verifyRepair),
			onComplete:   (*completion).storeRepair,
		}
	case contract.PostRehearse:
		return kindSpec{
			submitDue:  (*Controller).submitRehearsals,
			verify:     decoded((*Controller).verifyRehearsal),
			onComplete: (*completion).storeRehearsal,
		}
	case contract.PostHide:
		return kindSpec{
			key:    hashOfInput,
			verify: (*Controller).verifyIdentity,
			onFail: (*completion).replanAfterwards,
		}
	case contract.PostChecksum:
		return kindSpec{
			key:        hashOfInput,
			verify:     decoded((*Controller).verifyChecksums),
			onComplete: (*completion).storeUsedChecksums,
			onFail:     (*completion).storeFailedRead,
		}
	}
	panic(fmt.Sprintf("task kind %v has no functions", kind)) // Acquire refuses the unknown kinds of workers
}

func inputAsKey(s *tasks.Submission) []byte { return s.Input }
