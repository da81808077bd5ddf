package telemetry

import (
	"fmt"
	"sync/atomic"
)

// State is the state of a service. It never returns to an earlier one.
type State int32

const (
	// Starting: connecting to Postgres and NATS.
	Starting State = iota
	// Recovering: restoring its state from Postgres.
	Recovering
	// Serving: ready, unless its Ready method returns an error.
	Serving
	// Draining: handling queued requests, without accepting new ones.
	Draining
	// Stopped: Run has returned.
	Stopped
)

// String returns the name of the state for /readyz and logs.
func (s State) String() string {
	switch s {
	case Starting:
		return "starting"
	case Recovering:
		return "recovering"
	case Serving:
		return "ready"
	case Draining:
		return "draining"
	case Stopped:
		return "stopped"
	}
	return fmt.Sprintf("state(%d)", int32(s))
}

// Lifecycle has the state of one instance of a service. The zero value is Starting.
type Lifecycle struct {
	state atomic.Int32
}

// Advance changes the state to s, unless it is already a later one.
func (l *Lifecycle) Advance(s State) {
	for {
		now := l.state.Load()
		if now >= int32(s) || l.state.CompareAndSwap(now, int32(s)) {
			return
		}
	}
}

// State returns the current state.
func (l *Lifecycle) State() State { return State(l.state.Load()) }

// Ready returns nil while serving, and otherwise an error with the state.
func (l *Lifecycle) Ready() error {
	if s := l.State(); s != Serving {
		return fmt.Errorf("%s", s)
	}
	return nil
}
