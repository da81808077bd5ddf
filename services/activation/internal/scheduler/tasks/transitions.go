package tasks

// Transition is a change of the state of tasks, and the name of its statement in sql/transitions.sql. Nothing else
// changes a state. A task is open while it is waiting or running, and has ended in the other states.
//
//	transition   from                    to         when
//	take         open                    running    a worker asks; a running task only if its worker is lost
//	take_remote  open                    running    the same, for a post-service
//	retry        running                 waiting    the worker gives the task back, with a delay
//	reject       running                 waiting    the result is invalid, so other workers go first
//	requeue      open                    waiting    another copy is used, a task is preempted, or the node starts
//	restart      open                    waiting    the plan has changed the work, so the progress is void
//	complete     open,failed,cancelled   completed  the result is valid; only a proof counts after its attempt
//	fail         open                    failed     no worker can do it, or the deadline has passed
//	cancel       open                    cancelled  the result is no longer needed
//	resubmit     ended                   waiting    the task is submitted again
//	replace      open,ended              waiting    a K2Pow is needed again, or it or a trial gets another input
type Transition string

// The transitions that end an attempt, or that other packages apply.
const (
	Retry    Transition = "retry"
	Reject   Transition = "reject"
	Requeue  Transition = "requeue"
	Complete Transition = "complete"
	Fail     Transition = "fail"
	Cancel   Transition = "cancel"
)

// Of returns the statement that applies the transition to the tasks which a selection defines as "chosen".
func (t Transition) Of(selection string) string { return selection + statement(string(t)) }
