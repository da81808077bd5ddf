package p2p

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/services/gossip"
)

// Run implements gossip.Network. It closes the host.
func (h *Host) Run(ctx context.Context, handlers gossip.Handlers) (err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer func() {
		cancel()
		h.calls.stop()
		err = errors.Join(err, h.Close())
	}()
	for protocol, serve := range handlers.Serve {
		h.newServer(protocol, serve).start(ctx)
	}
	if !h.cfg.DisableDHT {
		if h.dht, err = h.startDHT(); err != nil {
			return startError(ctx, err)
		}
		defer func() { err = errors.Join(err, h.dht.Close()) }()
	}
	pubsub, err := h.startPubSub(ctx, handlers.Validate)
	if err != nil {
		return startError(ctx, err)
	}
	stopRelay, err := h.startRelay()
	if err != nil {
		return startError(ctx, err)
	}
	defer func() { err = errors.Join(err, stopRelay()) }()
	followLocation, err := h.subscribeToLocation()
	if err != nil {
		return startError(ctx, err)
	}
	if !h.cfg.Time.Disable {
		h.serveTime()
	}
	h.pubsub.Store(pubsub)
	defer h.pubsub.Store(nil)
	h.gate.open()
	return h.runBackgroundTasks(ctx, followLocation)
}

// startError returns no error if the start failed because ctx ended.
func startError(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return nil //nolint:nilerr // an orderly stop
	}
	return fmt.Errorf("p2p: %w", err)
}

// runBackgroundTasks does what the host does by itself, and the given task, until ctx ends, a listener fails, or the
// clock is found wrong.
func (h *Host) runBackgroundTasks(ctx context.Context, task func(context.Context)) error {
	tasks, ctx := actor.NewGroup(ctx)
	start := func(task func(context.Context)) {
		tasks.Spawn(func() { task(ctx) })
	}
	start(func(ctx context.Context) { h.enforceBlocked(ctx, start) })
	start(func(ctx context.Context) { h.activity.measure(ctx, h.libp2p.Network()) })
	start(task)
	h.keepPeers(start)
	start(func(ctx context.Context) {
		every(ctx, savePeersInterval, h.storePeers)
		h.storePeers()
	})
	for _, p := range h.pingPeers() {
		start(func(ctx context.Context) { h.ping(ctx, p) })
	}
	if h.dht != nil {
		h.discover(start)
	}
	if !h.cfg.Time.Disable {
		tasks.Go(func() error { return h.checkTime(ctx) })
	}
	tasks.Go(func() error { return h.watchListeners(ctx) })
	return tasks.Wait()
}

var errListenerClosed = errors.New("p2p: a listener has failed, so peers cannot connect")

// watchListeners fails when libp2p closes a listener, which it does after an error, and never opens it again.
func (h *Host) watchListeners(ctx context.Context) error {
	if closed := h.listenerClosed.Sleep(ctx, actor.Never) == nil; closed {
		return errListenerClosed
	}
	return nil
}

// every calls a function after each interval until ctx ends.
func every(ctx context.Context, interval time.Duration, call func()) {
	for actor.Sleep(ctx, actor.OnBeat(time.Now(), interval)) == nil {
		call()
	}
}
