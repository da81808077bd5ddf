package webhook

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/services/api-gateway/internal/monitor"
	"github.com/smeshery/smeshery/services/api-gateway/internal/triage"
)

// resolveAfter is how long a problem must be absent until it is resolved.
const resolveAfter = time.Minute

// entry is a problem that has become an alert.
type entry struct {
	triage.Alert
	// lastSeen is when it was last present, or may have been.
	lastSeen time.Time
	// sentSize is the smallest size since the receiver was notified; 0 if it does not know the problem.
	sentSize int
	// sentCritical is the highest DueCritical that the receiver knows.
	sentCritical int
}

// ledger has the entries by key.
type ledger map[string]*entry

// observe adds the alerts that have become due to the ledger, and notes that its problems are still present. A partial
// snapshot may lack problems, so it lets no problem end or shrink.
func (l ledger) observe(now time.Time, s *monitor.Snapshot) {
	for _, alert := range s.Alerts {
		isNew := alert.Due && l[alert.Key] == nil
		if isNew && len(l) < contract.MaxSentProblems {
			l[alert.Key] = new(entry)
		}
		known := l[alert.Key]
		if known == nil {
			continue
		}
		known.Alert = alert
		known.lastSeen = now
		// A problem is sent again when its size doubles. That counts from its smallest size, so that the next failed
		// disk is reported after a whole machine has recovered.
		if !s.Partial() {
			known.sentSize = min(known.sentSize, max(alert.Size, 1))
		}
	}
	if s.Partial() {
		for _, known := range l {
			known.lastSeen = now
		}
	}
}

// changes are entries, the critical ones first.
type changes struct{ raised, resolved, open []*entry }

// changes returns what the receiver does not know. A problem is raised again when it has doubled: a second disk is
// news, but not each of a thousand identities. It is also raised again for each critical consequence. One that
// ended before it could be sent is still raised first.
func (l ledger) changes(now time.Time) (c changes) {
	for _, e := range slices.SortedFunc(maps.Values(l), criticalFirst) {
		switch {
		case e.Size >= 2*e.sentSize, e.DueCritical > e.sentCritical: // the first holds if it was never sent
			c.raised = append(c.raised, e)
		case now.Sub(e.lastSeen) >= resolveAfter:
			c.resolved = append(c.resolved, e)
		default:
			c.open = append(c.open, e)
		}
	}
	return c
}

func criticalFirst(a, b *entry) int {
	return cmp.Or(cmp.Compare(severity(a), severity(b)), cmp.Compare(a.Key, b.Key))
}

// commit notes that the receiver has accepted the changes.
func (l ledger) commit(c changes) {
	for _, e := range c.raised {
		e.sentSize = max(e.Size, 1)
		e.sentCritical = max(e.sentCritical, e.DueCritical)
	}
	for _, e := range c.resolved {
		delete(l, e.Key)
	}
}

// sent returns what the receiver knows.
func (l ledger) sent() (out []contract.SentProblem) {
	for _, e := range l {
		if e.sentSize > 0 {
			out = append(out, contract.SentProblem{
				Key: e.Key, Summary: cut(e.Summary, maxLine), Critical: e.Critical, Size: uint32(e.sentSize),
				DueCritical: uint32(e.sentCritical),
			})
		}
	}
	return out
}

// ledgerOf returns the ledger of another gateway.
func ledgerOf(now time.Time, sent []contract.SentProblem) ledger {
	l := make(ledger, len(sent))
	for _, p := range sent {
		name, _, _ := strings.Cut(p.Key, "/")
		l[p.Key] = &entry{lastSeen: now, sentSize: int(p.Size), sentCritical: int(p.DueCritical), Alert: triage.Alert{
			Key: p.Key, Size: int(p.Size), Problem: &pb.Problem{Alert: name, Summary: p.Summary, Critical: p.Critical},
		}}
	}
	return l
}
