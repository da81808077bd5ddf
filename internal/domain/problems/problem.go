package problems

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/health"
)

// Severity is the urgency of a problem.
type Severity string

// Severities.
const (
	// Critical: rewards are lost, or will be before the next working day.
	Critical Severity = "critical"
	// Warning: handle it in working hours.
	Warning Severity = "warning"
)

// Problem is an entry of the catalogue. It must not be changed.
type Problem struct {
	Name     string
	Severity Severity
	// For is how long the problem must last before it is an alert.
	For time.Duration
	// Code is set if a process can find the problem in itself. Only the gateway finds the others.
	Code health.Code
	// CanCause names the problems that can follow directly from this one.
	CanCause []string
	// Partial is set if the problem can concern some identities, disks or PoETs, while the others work. It then
	// explains only their problems.
	Partial bool
	// Transient is set if a healthy node also has the problem for a short time, as during a restart. Until it has
	// lasted for its delay, it is only a notice.
	Transient bool
	// Event is set if the problem reports what has happened, and so outlasts its cause.
	Event bool
	// Summary is one line. It may have {service} and {subject} of a finding, {task} for the title of a subject that is
	// a task kind, its value as {count}, {duration}, {percent} or {bytes}, and {singular|plural} for words that depend
	// on the count. It is empty if the problem has several symptoms. The subject of each finding is then such a line,
	// which says what was observed.
	Summary string
	// Meaning, Diagnosis and Resolution are the entry in the runbook. Resolution must be true whatever the cause
	// is. For an error with a class, the status shows the advice for that class instead.
	Meaning, Diagnosis, Resolution string
	// Advice returns a resolution that fits the way in which a node is run. If it is nil, or returns an empty text,
	// Resolution fits.
	Advice func(Setup, Place) string
	// Refines is a class for which the problem's own advice is more exact, because it knows the server; optional.
	Refines errclass.Class
}

// Group has the problems of one subject.
type Group struct {
	Title    string
	Problems []*Problem
}

// Named returns the problem with a name; nil if there is none.
func Named(name string) *Problem { return byName()[name] }

var byName = sync.OnceValue(func() map[string]*Problem {
	all := make(map[string]*Problem)
	for _, p := range All() {
		all[p.Name] = p
	}
	return all
})

// Place is where a problem is. Its fields become labels, so they never name a peer or an object. Only
// NetworkAttacked names identities, and only a few.
type Place struct {
	Service string
	// Subject is the queue, the method, the kind of task or whatever else the problem's summary names.
	Subject string
}

// Finding is an occurrence of a problem.
type Finding struct {
	*Problem
	Place
	// Value is a count, seconds, a fraction or bytes, as the problem's summary expects.
	Value float64
	// Cause is the name of the problem under which the status shows this one; empty at the top.
	Cause string
	// Err, Failing and Age are those of the health.Observation in which a process has found the problem.
	Err          error
	Failing, Age time.Duration
}

// wordForms matches the singular and the plural of words that depend on a count, as in {identity is|identities are}.
var wordForms = regexp.MustCompile(`\{([\w -]+)\|([\w -]+)\}`)

// String returns the summary of the finding.
func (f Finding) String() string {
	form := "$2"
	if f.Value == 1 {
		form = "$1"
	}
	summary := wordForms.ReplaceAllString(cmp.Or(f.Summary, f.Subject), form)
	return strings.NewReplacer(
		"{service}", f.Service, "{subject}", f.Subject, "{task}", contract.TaskTitle(f.Subject),
		"{count}", humanize.Comma(int64(f.Value)),
		"{duration}", (time.Duration(f.Value) * time.Second).String(), "{percent}", fmt.Sprintf("%.0f%%", 100*f.Value),
		"{bytes}", humanize.IBytes(uint64(max(0, f.Value))),
	).Replace(summary)
}
