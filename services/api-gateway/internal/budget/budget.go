package budget

import (
	"context"
	"net"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/internal/platform/quota"
)

// callCost is the memory of a call without its request, in bytes.
const callCost = 1 << 10

// maxWait is how long a call waits for its first turn.
const maxWait = 10 * time.Second

// Reasons of rejections, for metric labels.
const (
	reasonRequests = "requests"
	reasonWait     = "wait"
	reasonAnswers  = "answers"
	reasonStreams  = "streams"
	reasonIDs      = "ids"
)

var texts = map[string]string{
	reasonRequests: "too many calls, try again later",
	reasonWait:     "the node is busy, try again later",
	reasonAnswers:  "too many unread responses, try again later",
	reasonStreams:  "too many streams, try again later",
	reasonIDs:      "too many ids in streams, try again later",
}

// Budget is shared by the calls of some listeners.
type Budget struct {
	quotas   map[string]*quota.Quota[Client]
	turns    *scheduler // nil is no limit
	rejected func(reason string)
}

// New returns a budget. It calls rejected with the reason of each rejection.
func New(l Limits, rejected func(reason string)) *Budget {
	b := &Budget{rejected: rejected, quotas: map[string]*quota.Quota[Client]{
		reasonRequests: quota.New[Client](l.Requests), reasonAnswers: quota.New[Client](l.Answers),
		reasonStreams: quota.New[Client](l.Streams), reasonIDs: quota.New[Client](l.IDs),
	}}
	if l.Cores > 0 {
		b.turns = newScheduler(l.Cores)
	}
	return b
}

func (b *Budget) reject(reason string) error {
	b.rejected(reason)
	return status.Error(codes.ResourceExhausted, texts[reason])
}

// Call is a call or stream. Its methods must be called by one goroutine, except for the
// release function of Send.
type Call struct {
	budget *Budget
	kind
	held map[string]int64
	// arrived is when it requested its first turn, or the first one after an event.
	arrived time.Time
	// turn reports whether it has a turn, since the time in since.
	turn  bool
	since time.Time
	// committed reports whether Commit was called.
	committed bool
}

type key struct{}

// Unary starts a call with a request of some bytes and waits for its turn. Its handler
// must use the returned context. Call End if there is no error.
func (b *Budget) Unary(ctx context.Context, from net.Addr, method string, request int) (context.Context, *Call, error) {
	c := &Call{
		budget: b, kind: kind{client: ClientAt(from), method: method},
		arrived: time.Now(), held: make(map[string]int64, 1),
	}
	if err := c.hold(reasonRequests, int64(request)+callCost); err != nil {
		return nil, nil, err
	}
	wait, cancel := context.WithTimeout(ctx, maxWait)
	defer cancel()
	if !c.awaitTurn(wait) {
		c.End()
		return nil, nil, b.reject(reasonWait)
	}
	return context.WithValue(ctx, key{}, c), c, nil
}

// Stream starts a stream. It has a turn only while its handler holds one (see Turn).
func (b *Budget) Stream(ctx context.Context, from net.Addr, method string) (context.Context, *Call, error) {
	c := &Call{budget: b, kind: kind{client: ClientAt(from), method: method}, held: make(map[string]int64, 2)}
	if err := c.hold(reasonStreams, 1); err != nil {
		return nil, nil, err
	}
	return context.WithValue(ctx, key{}, c), c, nil
}

// End releases everything that the call holds.
func (c *Call) End() {
	c.Rest()
	for reason, n := range c.held {
		c.budget.quotas[reason].Release(c.client, n)
	}
	clear(c.held)
}

func (c *Call) hold(reason string, n int64) error {
	if !c.budget.quotas[reason].Acquire(c.client, n) {
		return c.budget.reject(reason)
	}
	c.held[reason] += n
	return nil
}

// Send counts a response of some bytes until release is called, by any goroutine.
func (c *Call) Send(n int) (release func(), err error) {
	answers := c.budget.quotas[reasonAnswers]
	if answers.Acquire(c.client, int64(n)) {
		return func() { answers.Release(c.client, int64(n)) }, nil
	}
	if !c.committed {
		return nil, c.budget.reject(reasonAnswers)
	}
	// The request counts in place of the response, so a client that reads none is soon refused before the effect.
	request := c.held[reasonRequests]
	delete(c.held, reasonRequests)
	return func() { c.budget.quotas[reasonRequests].Release(c.client, request) }, nil
}

// Commit must precede the effect of a unary call that changes something. No limit refuses the call after it, because
// its client would believe that nothing has happened.
func Commit(ctx context.Context) {
	if c, ok := ctx.Value(key{}).(*Call); ok {
		c.committed = true
	}
}

// awaitTurn waits for a turn. It returns false if ctx ended first.
func (c *Call) awaitTurn(ctx context.Context) bool {
	if c.turn || c.budget.turns == nil {
		return true
	}
	if !c.budget.turns.acquire(ctx, c.kind, c.arrived) {
		return false
	}
	c.turn = true
	c.since = time.Now()
	c.hadTurn = true
	return true
}

// Rest releases the turn while a call does not compute. It returns false if there was
// none.
func (c *Call) Rest() bool {
	if !c.turn {
		return false
	}
	c.turn = false
	c.budget.turns.release(c.kind, time.Since(c.since))
	return true
}

// Watch counts the ids that a stream watches, until it ends.
func Watch(ctx context.Context, ids int) error {
	if c, ok := ctx.Value(key{}).(*Call); ok {
		return c.hold(reasonIDs, int64(ids))
	}
	return nil
}

// Turn waits for a turn, before a stream reads or computes; call end after that. If ctx
// ends first there is no turn, and the next operation fails by ctx.
func Turn(ctx context.Context) (end func()) {
	c, ok := ctx.Value(key{}).(*Call)
	if !ok || c.turn {
		return func() {}
	}
	c.arrived = time.Now()
	c.hadTurn = false
	if !c.awaitTurn(ctx) {
		return func() {}
	}
	return func() { c.Rest() }
}

// Pause releases the turn while a call waits for another service; resume waits for the
// next one.
func Pause(ctx context.Context) (resume func()) {
	c, ok := ctx.Value(key{}).(*Call)
	if !ok || !c.Rest() {
		return func() {}
	}
	return func() { c.awaitTurn(ctx) }
}

// QueryTimeout is the longest duration of a query. The listeners apply it to all unary calls of Spacemesh's API.
const QueryTimeout = 30 * time.Second
