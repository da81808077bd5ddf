package catchup

// MinAgreeing is the number of peers whose lists it takes to know that one is honest.
const MinAgreeing = 2

// Panel is the number of peers that are asked at least. Two of them that collude complete nothing, and a slow one
// delays nothing.
const Panel = 4

// Required returns how many of the peers that were asked must agree before the others are no longer awaited.
func Required(asked int) int { return max(MinAgreeing, min(asked, Panel)-1) }

// Result is how a peer's task ended. A task reads a list of the peer, and fetches what the node lacks of it.
type Result uint8

// Results of a task.
const (
	// Unanswered: the peer sent no list.
	Unanswered Result = iota
	// Declined: the peer said that it has no list, as one does that prunes.
	Declined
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

// Reached reports whether the node has what an honest peer has, so that it need not wait for the pending peers.
// That lists have ended always takes three peers to believe.
func (q *Quorum) Reached(pending int) bool {
	asked := pending + q[Unanswered] + q[Unavailable] + q[Empty] + q[Ended] + q[Complete]
	return q[Complete] >= Required(asked) || q[Complete]+q[Ended] >= Required(Panel)
}

// Holds reports whether the task is done by the results so far, if no further ones are to be had. One peer can make it
// neither hold against two others, nor fail against one.
func (q *Quorum) Holds() bool {
	done := q[Complete] + q[Ended] + q[Empty]
	failed := q[Unavailable] + q[Unanswered]
	if q[Complete] == 0 { // otherwise those that prune would outvote the only peer with the history
		failed += q[Declined]
	}
	return q.Reached(0) || done > 0 && done >= failed
}
