package workqueue

import (
	"context"

	"github.com/smeshery/smeshery/internal/contract"
)

// Queue is what a post-worker can ask of its node. Errors unwrap to a bus.Code. A call that a worker's role does not
// allow fails with Forbidden. Unless its comment says otherwise, a call may be repeated without harm.
type Queue interface {
	// Acquire assigns tasks to the worker. If the reply is lost, they are assigned again like those of a lost worker.
	Acquire(context.Context, contract.Worker, contract.AcquireRequest) (contract.AcquireReply, error)
	// Heartbeat renews the worker's tasks.
	Heartbeat(context.Context, contract.Worker, contract.HeartbeatRequest) (contract.HeartbeatReply, error)
	// Finish ends an attempt. The error is BadRequest if the result is invalid, and Conflict if it is not needed: the
	// task was cancelled, is late, has another worker, or has already ended.
	Finish(context.Context, contract.Worker, contract.FinishRequest) error
	// Report shows that the worker is running, and fetches the requests of operators.
	Report(context.Context, contract.Worker, contract.ReportRequest) (contract.ReportReply, error)

	// Announce describes the data on one of the worker's disks. The error is Conflict if another running worker has the
	// same name, or if the worker has too many disks.
	Announce(context.Context, contract.Worker, contract.AnnounceRequest) (contract.AnnounceReply, error)
	// RequestK2Pow adds the K2Pow tasks of a proof, cancels those that it no longer needs, and returns the solved ones.
	// The error is Conflict if the proof is not assigned to the worker.
	RequestK2Pow(context.Context, contract.Worker, contract.K2PowRequest) (contract.K2PowReply, error)
	// ReportHidden returns the next step of a PostHide. After a lost reply, the files are put back.
	ReportHidden(context.Context, contract.Worker, contract.HiddenRequest) (contract.HiddenReply, error)
	// PermitCopy fails with NotFound unless the reader has a running task with that copy as its source.
	PermitCopy(context.Context, contract.Worker, contract.CopyPermitRequest) (contract.CopyPermit, error)

	// Follow calls receive with one notice after another, until ctx ends or the connection is lost. The first notice
	// comes at once and has all kinds of work, because the worker may have missed some.
	Follow(ctx context.Context, worker contract.Worker, receive func(contract.WorkerNotice)) error
}
