package contract

import (
	"slices"

	"github.com/smeshery/smeshery/internal/contract/protobuf"
)

// TaskKinds returns all kinds.
func TaskKinds() []TaskKind {
	return []TaskKind{PostInit, PostProve, K2Pow, PostDelete, PostCheck, PostRepair, PostRehearse}
}

// Known reports whether this release has the kind.
func (k TaskKind) Known() bool { return slices.Contains(TaskKinds(), k) }

// OnDisk reports whether the task needs the identity's PoST data.
func (k TaskKind) OnDisk() bool { return k.Known() && k != K2Pow }

// String returns the kind's name, which is also in the subject of Work.
func (k TaskKind) String() string {
	if !k.Known() {
		return "unknown"
	}
	return [...]string{
		PostInit: "PostInit", PostProve: "PostProve", K2Pow: "K2Pow",
		PostDelete: "PostDelete", PostCheck: "PostCheck", PostRepair: "PostRepair", PostRehearse: "PostRehearse",
	}[k]
}

// IsRehearsal reports whether the cost is not that of a proof.
func (c *ProofCost) IsRehearsal() bool { return c.Passes == 0 }

// FeedTasks is the feed of completed tasks.
const FeedTasks = "tasks"

// AcquireTasks assigns tasks to a worker. Tasks whose reply was lost are assigned again like those of
// a lost worker.
func AcquireTasks() Endpoint[AcquireRequest, AcquireReply] {
	return taskEndpoint[AcquireRequest, AcquireReply]("take")
}

// HeartbeatTasks renews tasks. A repeat is harmless.
func HeartbeatTasks() Endpoint[HeartbeatRequest, HeartbeatReply] {
	e := taskEndpoint[HeartbeatRequest, HeartbeatReply]("beat")
	e.urgent = true
	return e
}

// FinishTask ends an attempt. Conflict: the result is not needed, because the task was cancelled,
// is late, has another worker, or has ended, as it has for a repeat. BadRequest: the result is invalid.
func FinishTask() Endpoint[FinishRequest, None] {
	return Endpoint[FinishRequest, None]{
		subject: "activation.tasks.finish", owner: ActivationService,
		Request: message[FinishRequest](), Reply: message[None](),
	}
}

// AnnouncePostData reports what data a worker has on its disk. A repeat is harmless.
func AnnouncePostData() Endpoint[AnnounceRequest, AnnounceReply] {
	return taskEndpoint[AnnounceRequest, AnnounceReply]("announce")
}

// K2PowSolved notifies provers of each completed K2Pow task, best-effort. Its subject is among those of Work.
func K2PowSolved() Topic[K2PowSolution] {
	return Topic[K2PowSolution]{subject: "work.solved", owner: ActivationService, Form: message[K2PowSolution]()}
}

// RequestK2Pow adds a proof's K2Pow tasks, and cancels those that it needs no more. A repeat is harmless, and returns
// solutions whose notification was lost. Conflict: the proof is not assigned to the worker.
func RequestK2Pow() Endpoint[K2PowRequest, K2PowReply] {
	return taskEndpoint[K2PowRequest, K2PowReply]("k2pow")
}

func taskEndpoint[Req, Rep any, PReq protobuf.Pointer[Req], PRep protobuf.Pointer[Rep]](
	name string,
) Endpoint[Req, Rep] {
	return Endpoint[Req, Rep]{
		subject: "activation.tasks." + name, owner: ActivationService,
		Request: message[Req, PReq](), Reply: message[Rep, PRep](),
	}
}
