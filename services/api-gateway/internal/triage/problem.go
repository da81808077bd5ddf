package triage

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/platform/errclass"
)

// Problem is an entry of the catalogue that a check has raised, with what only the status shows of it. All that it
// concerns have errors with the same remedy.
type Problem struct {
	problems.Finding
	// Object tells the problem from others with its name, such as the failed disks of another machine; optional.
	Object string
	// Detail is an example, such as an identity with its error. Page is the console's page with more.
	Detail, Page string
	// Class is the class of the error in Detail.
	Class errclass.Class
	// Remedy replaces the catalogue's resolution by a text with numbers.
	Remedy string
	// Affected is the number of identities, disks or processes that have the problem; 0 counts as 1.
	Affected int
	// At is when it last happened; zero for a condition that holds now.
	At time.Time

	// The following fields are for a problem that is Partial. Identities has the identities that have it. Without any,
	// Subjects has the workers or PoETs that have it. ExplainsFor has all whose problems it can explain.
	Identities            []IdentityFinding
	Subjects, ExplainsFor Scope
	// ExplainsOnly narrows what the catalogue lets this case of the problem explain; nil if it does not.
	ExplainsOnly []*problems.Problem
	// SeenOnDisk is set if a worker has seen the fault itself, which no lost connection explains. WorkerRuns is set for
	// a problem of disks or workers that is more than a lost connection.
	SeenOnDisk, WorkerRuns bool
	// NeedsAction is set if this case of a Transient problem is not expected to end by itself.
	NeedsAction bool
	// SparesProofs is set for workers that are away while none of their proofs is due. Planned is set if they were also
	// stopped cleanly.
	SparesProofs, Planned bool

	// otherSymptoms are the summaries of further reports of the problem, with which Detail ends.
	otherSymptoms []string
	// root is the problem at the top of its tree; nil unless it is a consequence.
	root *Problem
	// reported is set if a process has found the problem, and has measured its delay. ofWorker is set if only workers
	// have, whose word explains no problem of the node.
	reported, ofWorker bool
	// due is set once the problem has lasted for its delay.
	due bool
}

// IdentityFinding is the problem of one identity.
type IdentityFinding struct {
	Identity *pb.Identity
	Note     string
	// Class is the class of the error in Note.
	Class errclass.Class
	// The summary of the problem shows Subject and Duration. Without a duration, it shows the number of findings.
	Subject  string
	Duration *time.Duration
	// At is when it happened; zero for a condition that holds now.
	At time.Time
	// KeepsEarning is set if the identity loses no income by this finding, however long it lasts.
	KeepsEarning bool
}

// Remedy is the same for the findings that belong to one problem. A timeout and a refused connection only say that the
// other side has failed, and often alternate.
func (f *IdentityFinding) Remedy() string {
	if f.Class.Origin() == errclass.OfNetwork && !f.Class.NamesCause() {
		return ""
	}
	return string(f.Class)
}

// Scope is a set of ids of identities, of PoETs' addresses, and of keys of workers.
type Scope map[string]bool

// NewProblem returns a problem. service is empty if the problem belongs to no single service.
func NewProblem(cause *problems.Problem, service, detail string) Problem {
	return Problem{Finding: problems.Finding{Problem: cause, Place: problems.Place{Service: service}}, Detail: detail}
}

// ErrorProblem returns the problem of an error that the gateway has met itself.
func ErrorProblem(cause *problems.Problem, service string, err error) Problem {
	return NewProblem(cause, service, err.Error()).WithClass(errclass.Of(err))
}

// IdentitiesProblem makes one problem of findings with the same cause and Remedy. It shows the first one.
func IdentitiesProblem(cause *problems.Problem, found []IdentityFinding) Problem {
	first := found[0]
	merged := NewProblem(cause, "", first.Identity.Name+": "+first.Note).WithClass(first.Class)
	merged.Object = first.Remedy()
	merged.Subject = first.Subject
	merged.Affected = len(found)
	merged.Identities = found
	merged.SeenOnDisk = cause == problems.PostDataUnavailable
	merged.ExplainsFor = make(Scope, len(found))
	for _, each := range found {
		merged.ExplainsFor[each.Identity.Id] = true
	}
	merged.Value = float64(len(found))
	if first.Duration != nil {
		merged.Value = max(0, first.Duration.Seconds())
	}
	merged.Page = "/identities/" + first.Identity.Id
	if len(found) > 1 {
		merged.Detail += fmt.Sprintf(" (and %d more)", len(found)-1)
		merged.Page = "/identities?state=" + Attention
	}
	return merged
}

// Attention is the filter for the identities that have a problem.
const Attention = "attention"

// WithClass returns the problem with the class of its error.
func (p Problem) WithClass(class errclass.Class) Problem {
	p.Class = class
	return p
}

// IsOfWorker reports whether only workers have reported the problem, which may send anything.
func (p *Problem) IsOfWorker() bool { return p.ofWorker }

// key is the same while the problem lasts.
func (p *Problem) key() string {
	if p.reported { // its service is only an example
		return p.Name + "/"
	}
	return p.Name + "/" + p.Service + p.Object
}

// isHidden reports whether the problem is shown only as the cause of others. An event that a healthy node can have too
// is a notice from the start.
func (p *Problem) isHidden() bool { return p.reported && !p.due && (!p.Event || !p.Transient) }

// mayEndByItself reports whether a healthy node could have the problem for as long as it has lasted.
func (p *Problem) mayEndByItself() bool { return p.Transient && !p.due && !p.NeedsAction }

// isUrgent reports whether rewards are being lost now, whatever the cause is.
func (p *Problem) isUrgent() bool {
	return p.due && p.Severity == problems.Critical && !p.Event && !p.Transient
}

// explains reports whether another problem can follow from p, for some objects at least.
func (p *Problem) explains(other *Problem, standalone bool) bool {
	switch {
	case !p.Explains(other.Problem), !cmp.Or(p.root, p).fitsErrorsOf(other):
		return false
	case p.ExplainsOnly != nil:
		return slices.Contains(p.ExplainsOnly, other.Problem)
	case other.SeenOnDisk:
		return p.WorkerRuns
	case p.Problem == problems.DatabaseErrors && p.reported: // that may have been a single query
		return other.hasErrorOf(errclass.OfPostgres) && !p.ofWorker
	case other.Problem == problems.NATSDeniesAccess: // both report a limit of the server, but not a permission
		return other.hasErrorOf(errclass.OfNATS)
	case p.Partial:
		// In other networks, other identities make the blocks. A disk stops them only through its identities.
		stopsBlocks := standalone && !p.ofWorker && (len(p.Identities) > 0 || !p.IsOfPostWork())
		return other.Partial || stopsBlocks
	case p.Problem == problems.ServiceDown && other.IsOfPostWork():
		return p.Service == contract.ActivationService // workers talk to no other service
	default:
		return !p.ofWorker
	}
}

// Describe converts a problem for clients.
func (p *Problem) Describe(setup problems.Setup) *pb.Problem {
	return &pb.Problem{
		Alert:      p.Name,
		Critical:   p.Severity == problems.Critical,
		Summary:    PlainText(p.String()),
		Meaning:    p.Meaning,
		Resolution: strings.ToValidUTF8(cmp.Or(p.Remedy, setup.Advise(p.Finding, p.Class)), "?"),
		Detail:     PlainText(p.Detail),
		Page:       p.Page,
	}
}

// codeWords are the parts of errors that only a programmer needs: the names of a package and of a statement,
// and the name that the worker of a node in one process has only internally.
var codeWords = regexp.MustCompile(`(postdata|statement \w+): |\b` + contract.SoleProcess + `:`)

// triedTLS is the first of two attempts of pgx, if Postgres has no TLS. The second attempt has the error that matters.
var triedTLS = regexp.MustCompile(`\t[^\n]*server refused TLS connection\n`)

var oneLine = strings.NewReplacer(":\n\t", ": ", "\n\t", "; ", "\n", "; ")

// PlainText prepares an error for a person.
func PlainText(text string) string {
	text = triedTLS.ReplaceAllString(text, "")
	return strings.ToValidUTF8(oneLine.Replace(codeWords.ReplaceAllString(text, "")), "?")
}
