package peertest

import (
	"bytes"
	"context"
	"errors"
	"io"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
)

// ErrDropped is returned for a request that finds the queue of its protocol full.
var ErrDropped = errors.New("request dropped")

// Peer serves the fetch protocols.
type Peer struct {
	Store fetch.Store
	// Lie changes the responses, unless it is nil.
	Lie *Lie
	// Unlimited disables the rate limits.
	Unlimited bool
	// Latency adds to the latency of a Network.
	Latency time.Duration

	mu       sync.Mutex
	limiters map[string]*limiter
	counts   map[string]Count
}

// Count has the requests of one protocol.
type Count struct {
	// Served requests had their turn. Abandoned ones had it after their client had left, and Dropped ones had none.
	Served, Abandoned, Dropped int
}

// Count returns the requests of a protocol so far.
func (p *Peer) Count(protocol string) Count {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.counts[protocol]
}

// Serve writes the response to a request when it is its turn. A request whose ctx ends keeps its place in the queue.
func (p *Peer) Serve(ctx context.Context, protocol string, request []byte, response io.Writer) error {
	wait, ok := p.admit(protocol)
	if !ok {
		return ErrDropped
	}
	defer p.finish(protocol)
	_ = actor.Sleep(context.WithoutCancel(ctx), wait)
	p.count(protocol, ctx.Err() != nil)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	server := fetch.Server{Store: p.Store, Streaming: true}
	if p.Lie == nil {
		_, _ = server.Serve(response, protocol, request) // the client sees what went wrong
		return nil
	}
	var truth bytes.Buffer
	_, _ = server.Serve(&truth, protocol, request)
	return p.Lie.Tell(ctx, Exchange{protocol, request, truth.Bytes(), p.Store}, response)
}

func (p *Peer) admit(protocol string) (wait time.Duration, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.counts == nil {
		p.counts = make(map[string]Count)
		p.limiters = make(map[string]*limiter)
	}
	if p.limiters[protocol] == nil {
		rate := peer.ServerRate(protocol)
		if p.Unlimited {
			rate.Queue = 1 << 20
			rate.Requests = 1 << 20
		}
		p.limiters[protocol] = newLimiter(rate)
	}
	if wait, ok = p.limiters[protocol].Admit(time.Now()); !ok {
		c := p.counts[protocol]
		c.Dropped++
		p.counts[protocol] = c
	}
	return wait, ok
}

func (p *Peer) finish(protocol string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.limiters[protocol].Finish()
}

func (p *Peer) count(protocol string, abandoned bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	c := p.counts[protocol]
	if abandoned {
		c.Abandoned++
	} else {
		c.Served++
	}
	p.counts[protocol] = c
}
