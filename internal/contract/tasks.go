package contract

// IsRehearsal reports whether the cost was measured by a rehearsal, and not by a proof.
func (c *ProofCost) IsRehearsal() bool { return c.Passes == 0 }

// FeedTasks is the feed of completed tasks.
const FeedTasks = "tasks"

// FeedEnrollments is the feed of changes to the list of storage workers.
const FeedEnrollments = "enrollments"

// K2PowSolved notifies the replicas of activation of each completed K2Pow task, best-effort.
func K2PowSolved() Topic[K2PowSolution] {
	return Topic[K2PowSolution]{subject: "work.solved", owner: ActivationService, Form: message[K2PowSolution]()}
}
