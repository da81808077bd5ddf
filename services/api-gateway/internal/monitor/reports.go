package monitor

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

const (
	// reportTTL lets two reports of a process get lost.
	reportTTL = 3 * contract.ProblemsInterval
	// maxReports is for each service, so that post-workers cannot displace the reports of others.
	maxReports = 256
	// reportsQueue is in bytes.
	reportsQueue = 1 << 20
)

// reports has the problems that processes find in their own metrics. It is safe for concurrent use.
type reports struct {
	mu sync.Mutex
	// last has the last report by service and replica.
	last map[string]map[string]report
}

type report struct {
	received time.Time
	findings []problem
}

// subscribe receives reports until ctx ends.
func (r *reports) subscribe(ctx context.Context, n *node.Node) error {
	queue := bus.Queue{Length: maxReports, Bytes: reportsQueue}
	for _, service := range contract.Services() {
		receive := func(_ context.Context, in contract.ProblemReport) { r.add(n.Now(), service, in) }
		if _, err := bus.Subscribe(ctx, n.Bus, contract.Problems(service), queue, receive); err != nil {
			return fmt.Errorf("problems of %s: %w", service, err)
		}
	}
	return nil
}

func (r *reports) add(now time.Time, service string, in contract.ProblemReport) {
	next := report{received: now}
	for _, f := range in.Findings {
		if p := problems.Named(f.Problem); p != nil && p.Check != nil { // a newer release may know more
			found := problemAt(p, service, "on "+in.Replica)
			found.Subject = f.Subject
			found.Value = f.Value
			next.findings = append(next.findings, found)
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.last == nil {
		r.last = make(map[string]map[string]report)
	}
	if r.last[service] == nil {
		r.last[service] = make(map[string]report)
	}
	delete(r.last[service], in.Replica)
	if len(next.findings) > 0 && len(r.last[service]) < maxReports {
		r.last[service][in.Replica] = next
	}
}

// problems returns an example of each reported problem, in the order of their names.
func (r *reports) problems(now time.Time) (out []problem) {
	byName := make(map[string][]problem)
	r.mu.Lock()
	for _, replicas := range r.last {
		maps.DeleteFunc(replicas, func(_ string, last report) bool { return now.Sub(last.received) > reportTTL })
		for _, last := range replicas {
			for _, p := range last.findings {
				byName[p.Name] = append(byName[p.Name], p)
			}
		}
	}
	r.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		all := byName[name]
		first := slices.MinFunc(all, func(a, b problem) int {
			return cmp.Or(
				cmp.Compare(a.Service, b.Service), cmp.Compare(a.detail, b.detail), cmp.Compare(a.Subject, b.Subject))
		})
		first.size = len(all)
		if len(all) > 1 {
			first.detail += fmt.Sprintf(" (and %d more)", len(all)-1)
		}
		out = append(out, first)
	}
	return out
}
