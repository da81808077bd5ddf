package contract

import "github.com/smeshery/smeshery/internal/contract/protobuf"

// DrainDisk replies when the request is stored. A repeat replaces the options of the drain.
func DrainDisk() Endpoint[DrainRequest, None] { return farmAction[DrainRequest, None]("drain") }

// MoveData replies when the request is stored. A repeat changes nothing.
func MoveData() Endpoint[MoveRequest, None] { return farmAction[MoveRequest, None]("move") }

// PruneData replies when the confirmations are stored. It skips copies that have changed, or stay in use.
func PruneData() Endpoint[PruneRequest, None] { return farmAction[PruneRequest, None]("prune") }

// ConfigureDisk passes a request to its worker, and returns the result. Conflict: the worker has refused it, or does
// not answer. A repeat changes nothing.
func ConfigureDisk() Endpoint[DiskRequest, DiskResult] {
	return farmAction[DiskRequest, DiskResult]("configure_disk")
}

// ForgetDisk replies when the rows are deleted. A worker that still has the disk announces it again.
func ForgetDisk() Endpoint[ForgetRequest, None] {
	return farmAction[ForgetRequest, None]("forget_disk")
}

// InviteWorker replaces the open invitation of a worker. Conflict: its server is revoked, or the node has no worker
// listener.
func InviteWorker() Endpoint[InviteRequest, Invitation] {
	return farmAction[InviteRequest, Invitation]("invite_worker")
}

// RevokeWorker replies when all workers of a server are disconnected. The server need not be known.
func RevokeWorker() Endpoint[WorkerName, None] { return farmAction[WorkerName, None]("revoke_worker") }

// AdmitWorker ends the revocation of a server. NotFound: it is not revoked.
func AdmitWorker() Endpoint[WorkerName, None] { return farmAction[WorkerName, None]("admit_worker") }

// ListEnrollments returns no workers if the node has no worker listener.
func ListEnrollments() Endpoint[None, Enrollments] {
	return farmAction[None, Enrollments]("enrollments")
}

func farmAction[Req, Rep any, PReq protobuf.Pointer[Req], PRep protobuf.Pointer[Rep]](name string) Endpoint[Req, Rep] {
	return Endpoint[Req, Rep]{
		subject: "activation.actions." + name, owner: ActivationService,
		Request: message[Req, PReq](), Reply: message[Rep, PRep](),
	}
}
