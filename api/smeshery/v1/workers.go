package smesheryv1

// The values of StorageWorker.state.
const (
	WorkerRunning         = "running"
	WorkerDegraded        = "degraded"
	WorkerSilent          = "silent"
	WorkerInvited         = "invited"
	WorkerNeedsInvitation = "uninvited"
	WorkerRevoked         = "revoked"
)
