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
	"github.com/smeshery/smeshery/internal/platform/errclass"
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
	problems []reportedProblem
}

// reportedProblem is a problem of one process. Its detail is the last error that the process has logged about it.
type reportedProblem struct {
	problem
	replica string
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

// add replaces the last report of a replica. A report without problems only removes the last report, and so does any
// report beyond maxReports.
func (r *reports) add(now time.Time, service string, received contract.ProblemReport) {
	found := problemsIn(received, service)
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.last == nil {
		r.last = make(map[string]map[string]report)
	}
	if r.last[service] == nil {
		r.last[service] = make(map[string]report)
	}
	byReplica := r.last[service]
	delete(byReplica, received.Replica)
	if len(found) > 0 && len(byReplica) < maxReports {
		byReplica[received.Replica] = report{received: now, problems: found}
	}
}

// problemsIn converts a report. It skips unknown names, and the problems that only the gateway raises: a worker may
// send anything.
func problemsIn(received contract.ProblemReport, service string) (found []reportedProblem) {
	for i, reported := range slices.Concat(received.Findings, received.Pending) {
		cause := problems.Named(reported.Problem)
		if cause == nil || cause.Check == nil { // a process can find only problems that have a check of metrics
			continue
		}
		p := newProblem(cause, service, reported.Error).withClass(errclass.Named(reported.ErrorClass))
		p.Subject = reported.Subject
		p.Value = reported.Value
		p.reported = true
		p.ofWorker = service == contract.PostWorkerService
		p.due = i < len(received.Findings)
		found = append(found, reportedProblem{problem: p, replica: received.Replica})
	}
	return found
}

// unexpired drops the reports that have expired, and returns the problems of the others.
func (r *reports) unexpired(now time.Time) (all []reportedProblem) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, byReplica := range r.last {
		maps.DeleteFunc(byReplica, func(_ string, last report) bool { return now.Sub(last.received).Abs() > reportTTL })
		for _, last := range byReplica {
			all = append(all, last.problems...)
		}
	}
	slices.SortFunc(all, bestExampleFirst)
	return explainGPUWait(all)
}

// bestExampleFirst also keeps the examples stable from one status to the next.
func bestExampleFirst(a, b reportedProblem) int {
	return cmp.Or(
		trueFirst(a.due, b.due), trueFirst(!a.ofWorker, !b.ofWorker), trueFirst(a.detail != "", b.detail != ""),
		cmp.Compare(a.Service, b.Service), cmp.Compare(a.replica, b.replica), cmp.Compare(a.Subject, b.Subject))
}
