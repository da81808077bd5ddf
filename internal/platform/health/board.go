package health

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"
)

// shortestFailing is how far apart two failures must be until work counts as failing. Most retries succeed at once.
const shortestFailing = 5 * time.Second

// Finding is something that is wrong.
type Finding struct {
	Code Code
	// Subject is the object or the operation, or the whole summary if the problem has several symptoms. It becomes a
	// label of a metric, so no peer or client may choose it freely.
	Subject string
	// Value is the number that the summary shows. That of events is their count.
	Value float64
	// Err is the error behind the finding; optional.
	Err error
}

// Observation is a finding as a Board has recorded it.
type Observation struct {
	Finding
	// Service is empty for the process as a whole.
	Service string
	// Failing is the time from the first to the last failure of work that is retried, and 0 for other findings.
	Failing time.Duration
	// Age is the time since the last failure or event, and 0 for a condition.
	Age time.Duration
}

// Board has the findings of a process. The zero value is ready for use. It is safe for concurrent use.
type Board struct {
	mu      sync.RWMutex
	entries map[key]entry
	watches []watch
}

type key struct {
	service string
	code    Code
	subject string
}

type kind uint8

const (
	condition kind = iota
	failure
	event
)

type entry struct {
	Finding
	by          Reporter
	kind        kind
	first, last time.Time
}

type watch struct {
	by   Reporter
	find func() []Finding
}

// Reporter returns the reporter of a service, or of the process if service is empty. It reports until ctx ends.
func (b *Board) Reporter(ctx context.Context, service string) Reporter {
	return Reporter{board: b, service: service}.Until(ctx)
}

// Observe returns the present findings. It calls the functions of Watch, so only one goroutine may use it.
func (b *Board) Observe() (all []Observation) {
	now := time.Now()
	b.mu.Lock()
	maps.DeleteFunc(b.entries, func(_ key, e entry) bool { return e.hasEnded(now) })
	for _, e := range b.entries {
		if o, isShown := e.observe(now); isShown {
			all = append(all, o)
		}
	}
	b.watches = slices.DeleteFunc(b.watches, func(w watch) bool { return w.by.hasEnded() })
	watches := slices.Clone(b.watches)
	b.mu.Unlock()

	for _, w := range watches {
		for _, found := range w.find() {
			all = append(all, Observation{Finding: found, Service: w.by.service})
		}
	}
	return all
}

func (e *entry) hasEnded(now time.Time) bool {
	hasExpired := e.by.window > 0 && now.Sub(e.last) > e.by.window
	return hasExpired || e.kind != event && e.by.hasEnded()
}

func (e *entry) observe(now time.Time) (o Observation, isShown bool) {
	o = Observation{Finding: e.Finding, Service: e.by.service}
	switch e.kind {
	case failure:
		o.Age, o.Failing = now.Sub(e.last), e.last.Sub(e.first)
		o.Value = o.Failing.Seconds()
		return o, o.Failing >= shortestFailing
	case event:
		o.Age = now.Sub(e.last)
		return o, o.Value > e.by.tolerated
	default:
		return o, true
	}
}

// put records a finding. It continues the entry with the same key, unless that has ended.
func (b *Board) put(by Reporter, kind kind, found Finding) {
	now := time.Now()
	k := key{by.service, found.Code, found.Subject}
	next := entry{Finding: found, by: by, kind: kind, first: now, last: now}
	b.mu.Lock()
	defer b.mu.Unlock()
	if old, exists := b.entries[k]; exists && !old.hasEnded(now) {
		next.first = old.first
		if kind == event {
			next.Value += old.Value
		}
	}
	if b.entries == nil {
		b.entries = make(map[key]entry)
	}
	b.entries[k] = next
}

// remove is called for each request that succeeds, so it takes the write lock only if there is an entry.
func (b *Board) remove(k key) {
	b.mu.RLock()
	_, exists := b.entries[k]
	b.mu.RUnlock()
	if exists {
		b.mu.Lock()
		defer b.mu.Unlock()
		delete(b.entries, k)
	}
}
