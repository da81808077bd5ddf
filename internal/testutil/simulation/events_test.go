package simulation

import (
	"container/heap"
	"time"
)

// event is a step of the simulation.
type event struct {
	at     time.Time
	serial uint64
	do     func()
}

// events are ordered by time, and those of one moment by their creation.
type events []event

func (q events) Len() int { return len(q) }
func (q events) Less(i, j int) bool {
	if c := q[i].at.Compare(q[j].at); c != 0 {
		return c < 0
	}
	return q[i].serial < q[j].serial
}
func (q events) Swap(i, j int) { q[i], q[j] = q[j], q[i] }
func (q *events) Push(x any)   { *q = append(*q, x.(event)) }
func (q *events) Pop() any {
	last := (*q)[len(*q)-1]
	(*q)[len(*q)-1] = event{}
	*q = (*q)[:len(*q)-1]
	return last
}

// clock is the virtual clock of the network.
type clock struct {
	now    time.Time
	serial uint64
	queue  events
}

// at runs a step at a moment, or next if the moment has passed.
func (c *clock) at(moment time.Time, do func()) {
	if moment.Before(c.now) {
		moment = c.now
	}
	c.serial++
	heap.Push(&c.queue, event{moment, c.serial, do})
}

// run executes all steps up to a moment.
func (c *clock) run(until time.Time) {
	for len(c.queue) > 0 && !c.queue[0].at.After(until) {
		next := heap.Pop(&c.queue).(event)
		c.now = next.at
		next.do()
	}
	c.now = until
}

// timer runs a step of a node at a moment of the node's clock.
type timer struct {
	at time.Time
	do func()
}

// set moves a timer. The zero moment stops it.
func (n *node) set(t *timer, at time.Time) {
	if at.Equal(t.at) {
		return
	}
	if t.at = at; at.IsZero() {
		return
	}
	life := n.life
	n.net.at(at.Add(-n.skew), func() {
		if n.life == life && t.at.Equal(at) {
			t.at = time.Time{}
			t.do()
		}
	})
}
