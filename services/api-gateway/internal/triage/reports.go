package triage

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
	"github.com/smeshery/smeshery/internal/platform/slicesx"
)

const (
	// reportTTL lets two reports of a process get lost.
	reportTTL = 3 * contract.ProblemsInterval
	// maxReports is for each service, so that post-workers cannot displace the reports of others.
	maxReports = 256
	// reportsQueue is in bytes.
	reportsQueue = 1 << 20
)

// reports has the problems that processes find in themselves. It is safe for concurrent use.
type reports struct {
	mu sync.Mutex
	// last has the last report by service and replica.
	last map[string]map[string]report
}

type report struct {
	received time.Time
	problems []Report
}

// Report is the problem of one process. Its detail is its error.
type Report struct {
	Problem
	// Replica names the process.
	Replica string
}

// Subscribe receives reports until ctx ends.
func (t *Triage) Subscribe(ctx context.Context, conn *bus.Conn, now func() time.Time) error {
	queue := bus.Queue{Length: maxReports, Bytes: reportsQueue}
	for _, service := range contract.Services() {
		receive := func(_ context.Context, in contract.ProblemReport) { t.Receive(now(), service, in) }
		if _, err := bus.Subscribe(ctx, conn, contract.Problems(service), queue, receive); err != nil {
			return fmt.Errorf("problems of %s: %w", service, err)
		}
	}
	return nil
}

// Receive replaces the last report of a replica. A report without problems only removes the last report, and so does
// any report beyond maxReports. It is safe for concurrent use.
func (t *Triage) Receive(now time.Time, service string, received contract.ProblemReport) {
	found := problemsIn(now, received, service)
	r := &t.reports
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
func problemsIn(now time.Time, received contract.ProblemReport, service string) (found []Report) {
	for i, reported := range slices.Concat(received.Findings, received.Pending) {
		cause := problems.Named(reported.Problem)
		if cause == nil || cause.Code == "" {
			continue
		}
		p := NewProblem(cause, service, reported.Error).WithClass(errclass.Named(reported.ErrorClass))
		p.Subject = reported.Subject
		p.Value = reported.Value
		p.At = now.Add(-time.Duration(reported.AgeSeconds) * time.Second)
		p.reported = true
		p.ofWorker = service == contract.PostWorkerService
		p.due = i < len(received.Findings)
		found = append(found, Report{Problem: p, Replica: received.Replica})
	}
	return found
}

// Reports drops the reports that have expired, and returns the problems of the others.
func (t *Triage) Reports(now time.Time) (all []Report) {
	r := &t.reports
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
func bestExampleFirst(a, b Report) int {
	return cmp.Or(
		slicesx.TrueFirst(a.due, b.due), slicesx.TrueFirst(!a.ofWorker, !b.ofWorker),
		slicesx.TrueFirst(a.Detail != "", b.Detail != ""),
		cmp.Compare(a.Service, b.Service), cmp.Compare(a.Replica, b.Replica), cmp.Compare(a.Subject, b.Subject))
}
