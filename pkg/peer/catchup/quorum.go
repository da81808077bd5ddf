package catchup

// Witnesses is the number of peers whose lists it takes to know that one is honest.
const Witnesses = 2

// Result is how a peer's task ended. A task reads a list of the peer, and fetches what the node lacks of it.
type Result uint8

// Results of a task.
const (
	// Unanswered: the peer sent no list.
	Unanswered Result = iota
	// Unavailable: the node could not store something that the peer lists.
	Unavailable
	// Empty: the peer lists nothing at the end of what was asked, as a liar or a node that is not synced would.
	Empty
	// Ended: the same, but the peer has listed something earlier. The network has paused, or the peer is syncing.
	Ended
	// Complete: the node has all that the peer lists, which is something.
	Complete
)

// Quorum counts the results of one task at several peers. The zero value has none.
type Quorum [Complete + 1]int

// Add counts a result.
func (q *Quorum) Add(r Result) { q[r]++ }

// Reached reports whether the node has what an honest peer has, so that it need not wait for the other peers.
// That lists have ended takes one peer more to believe.
func (q *Quorum) Reached() bool {
	return q[Complete] >= Witnesses || q[Complete]+q[Ended] > Witnesses
}

// Holds reports whether the task is done by the results so far, if no further ones are to be had. One peer can make it
// neither hold against two others, nor fail against one.
func (q *Quorum) Holds() bool {
	done := q[Complete] + q[Ended] + q[Empty]
	return q.Reached() || done > 0 && done >= q[Unavailable]+q[Unanswered]
}
