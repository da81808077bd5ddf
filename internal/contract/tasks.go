package contract

import (
	"github.com/smeshery/smeshery/internal/contract/protobuf"
)

// IsRehearsal reports whether the cost was measured by a rehearsal, and not by a proof.
func (c *ProofCost) IsRehearsal() bool { return c.Passes == 0 }

// FeedTasks is the feed of completed tasks.
const FeedTasks = "tasks"

// FeedEnrollments is the feed of changes to the list of storage workers.
const FeedEnrollments = "enrollments"

// AcquireTasks assigns tasks to a worker. Tasks whose reply was lost are assigned again like the tasks of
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

// AnnouncePostData reports what data a worker has on its disk. A repeat is harmless. Conflict: another running worker
// has the same name, or the worker has too many disks.
func AnnouncePostData() Endpoint[AnnounceRequest, AnnounceReply] {
	return taskEndpoint[AnnounceRequest, AnnounceReply]("announce")
}

// K2PowSolved notifies provers of each completed K2Pow task, best-effort. It shares the prefix of Work.
func K2PowSolved() Topic[K2PowSolution] {
	return Topic[K2PowSolution]{subject: "work.solved", owner: ActivationService, Form: message[K2PowSolution]()}
}

// RequestK2Pow adds a proof's K2Pow tasks, and cancels those that it needs no more. A repeat is harmless, and returns
// solutions whose notification was lost. Conflict: the proof is not assigned to the worker.
func RequestK2Pow() Endpoint[K2PowRequest, K2PowReply] {
	return taskEndpoint[K2PowRequest, K2PowReply]("k2pow")
}

// ReportHidden returns the next step of a PostHide. A repeat is harmless: after a lost reply, the files are put back.
func ReportHidden() Endpoint[HiddenRequest, HiddenReply] {
	return taskEndpoint[HiddenRequest, HiddenReply]("hidden")
}

// PermitCopy replies if the reader has a running task with that source. Otherwise the error is NotFound.
func PermitCopy() Endpoint[CopyPermitRequest, CopyPermit] {
	return taskEndpoint[CopyPermitRequest, CopyPermit]("permit")
}

func taskEndpoint[Req, Rep any, PReq protobuf.Pointer[Req], PRep protobuf.Pointer[Rep]](
	name string,
) Endpoint[Req, Rep] {
	return Endpoint[Req, Rep]{
		subject: "activation.tasks." + name, owner: ActivationService,
		Request: message[Req, PReq](), Reply: message[Rep, PRep](),
	}
}
