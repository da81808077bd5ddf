package contract

import (
	"cmp"
	"maps"
	"slices"
)

// TaskKind is a kind of work for post-workers. The messages, Postgres, the metrics and the API all use this name.
type TaskKind string

// TaskTraits declares a kind of task. Beside it, a kind needs only the function that runs it in the post-worker, and
// the functions that check and store its result in activation's package storage.
type TaskTraits struct {
	// Title is what users read. It can be the subject of a sentence, as in "Proving failed".
	Title string

	// MaxJobs is how many such tasks a worker holds, by default maxJobs. PerDevice, if set, is how many of them may be
	// on one physical device.
	MaxJobs, PerDevice int
	// CountsLabels: the progress is in labels, of all the identity's data.
	CountsLabels bool

	// FollowsUsedCopy: the task starts again when its identity switches to another copy.
	FollowsUsedCopy bool
	// WakesOnNewPlan: a changed plan may make such a task available, so workers are notified.
	WakesOnNewPlan bool
	// StopsWithIdentity: the task is cancelled when its identity stops.
	StopsWithIdentity bool
	// AcceptsLateResult: the used copy may deliver the result after the deadline, or after its worker was lost.
	AcceptsLateResult bool
	// KeepsAge: the task keeps its time of creation when it is resubmitted.
	KeepsAge bool
	// KeptForever: the ended task is not deleted for its age.
	KeptForever bool
}

const maxJobs = 2 * MaxDisks

// The kinds, each with its input and its result.
const (
	// PostInit initializes an identity's PoST data, changes its size, or moves it: PostInitInput, PostData.
	PostInit TaskKind = "PostInit"
	// PostProve makes a PoST proof: PostProveInput, PostProveResult.
	PostProve TaskKind = "PostProve"
	// K2Pow solves one nonce group's proof of work: K2PowInput, K2PowResult.
	K2Pow TaskKind = "K2Pow"
	// PostDelete permanently deletes an identity's PoST data: no input, PostData of what was deleted.
	PostDelete TaskKind = "PostDelete"
	// PostCheck compares a sample of an identity's labels with computed ones, and fails at a wrong one: PostCheckInput,
	// PostData. The result of such a failure is a PostRepairInput.
	PostCheck TaskKind = "PostCheck"
	// PostRepair rewrites the wrong labels of some files: PostRepairInput, PostRepairResult.
	PostRepair TaskKind = "PostRepair"
	// PostRehearse measures the disk of an identity and the cores of its worker: no input, ProofCost. The result is
	// empty if that was not possible.
	PostRehearse TaskKind = "PostRehearse"
	// PostHide hides the label files of an unused copy while the used copy is verified, and then puts them back or
	// deletes them: PostHideInput, PostData. Its worker sends a HiddenRequest before each step.
	PostHide TaskKind = "PostHide"
	// PostChecksum reads all labels of a copy: PostChecksumInput, Checksums.
	PostChecksum TaskKind = "PostChecksum"
)

var taskKinds = map[TaskKind]TaskTraits{
	PostInit: {
		Title: "Initialization", CountsLabels: true, StopsWithIdentity: true,
		KeptForever: true, // the API shows its options
	},
	PostProve: {
		Title: "Proving", FollowsUsedCopy: true, WakesOnNewPlan: true, StopsWithIdentity: true,
		MaxJobs:           8000, // only the worker's scheduler knows which is next, so it takes all of them
		AcceptsLateResult: true, // a proof may have taken days
		KeepsAge:          true, // a failing post-service must not renew its head start
	},
	K2Pow: {
		Title: "Proof of work", StopsWithIdentity: true,
		MaxJobs: 1, // one task uses all threads
	},
	PostDelete: {Title: "Data deletion", PerDevice: 1, WakesOnNewPlan: true},
	PostCheck:  {Title: "Data check", PerDevice: 1, CountsLabels: true, FollowsUsedCopy: true, WakesOnNewPlan: true},
	PostRepair: {Title: "Data repair", PerDevice: 1, WakesOnNewPlan: true},
	PostRehearse: {
		Title: "Read benchmark", FollowsUsedCopy: true,
		MaxJobs: MaxDisks, // all at once, as for proofs: disks may share a bus
	},
	PostHide: {
		Title: "Hiding unused data", CountsLabels: true,
		PerDevice: 2, // one reads while another waits for its verdict
	},
	PostChecksum: {Title: "Copy verification", PerDevice: 1, CountsLabels: true},
}

// Traits returns the declaration of the kind. An unknown kind has only its name as its title.
func (k TaskKind) Traits() TaskTraits {
	traits := taskKinds[k]
	traits.Title = cmp.Or(traits.Title, string(k))
	traits.MaxJobs = cmp.Or(traits.MaxJobs, maxJobs)
	return traits
}

// TaskKinds returns all kinds, sorted by name.
func TaskKinds() []TaskKind { return slices.Sorted(maps.Keys(taskKinds)) }

// TaskKindsWith returns the kinds that have a trait.
func TaskKindsWith(hasTrait func(TaskTraits) bool) []TaskKind {
	return slices.DeleteFunc(TaskKinds(), func(kind TaskKind) bool { return !hasTrait(kind.Traits()) })
}

// TaskTitle returns the title of the kind with a name such as PostProve. It returns any other name unchanged.
func TaskTitle(name string) string { return TaskKind(name).Traits().Title }

// Known reports whether the name is that of a kind.
func (k TaskKind) Known() bool {
	_, isKnown := taskKinds[k]
	return isKnown
}

// OnDisk reports whether the task needs the identity's PoST data.
func (k TaskKind) OnDisk() bool { return k.Known() && k != K2Pow }

// String returns the kind's name.
func (k TaskKind) String() string { return string(k) }

// TaskState is a value of the Postgres enum task_state. Activation's package tasks describes the transitions.
type TaskState string

// A task is open while it is waiting or running. In the other states it has ended.
const (
	TaskStateWaiting   TaskState = "waiting"
	TaskStateRunning   TaskState = "running"
	TaskStateCompleted TaskState = "completed"
	TaskStateFailed    TaskState = "failed"
	TaskStateCancelled TaskState = "cancelled"
)
