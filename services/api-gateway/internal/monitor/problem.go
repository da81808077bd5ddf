package monitor

import (
	"cmp"
	"errors"
	"net"
	"regexp"
	"slices"
	"strings"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/platform/errclass"
)

// problem is an entry of the catalogue that a health check has raised, with what only the status shows of it.
type problem struct {
	problems.Finding
	// detail is an example, such as an identity with its error. page is the console's page with more.
	detail, page string
	// advice replaces the catalogue's resolution by a text with numbers.
	advice string
	// examples has the classes of the errors in detail.
	examples []example
	// otherSymptoms are the summaries of further reports of the problem, with which detail ends.
	otherSymptoms []string
	// affected is the number of identities, disks or processes that have the problem; 0 counts as 1.
	affected int

	// The following fields are for a problem that is Partial. findings has the identities that have it. Without
	// findings, subjects has the workers or PoETs that have it. explainsFor has all whose problems it can explain.
	findings              []finding
	subjects, explainsFor scope
	// explainsOnly narrows what the catalogue lets this case of the problem explain; nil if it does not.
	explainsOnly []*problems.Problem
	// seenOnDisk is set if a worker has seen the fault itself, which no lost connection explains. workerRuns is set for
	// a problem of disks or workers that is more than a lost connection.
	seenOnDisk, workerRuns bool
	// root is the problem at the top of its tree; nil unless it is a consequence.
	root *problem
	// events grows with each event that a problem with a Window and without findings reports.
	events float64

	// reported is set if another process has found the problem, and has measured its delay. ofWorker is set if only
	// workers have, whose word explains no problem of the node.
	reported, ofWorker bool
	// due is set once the problem has lasted for its delay.
	due bool
	// needsAction is set if this case of a Transient problem is not expected to end by itself.
	needsAction bool
}

// scope is a set of ids of identities, of PoETs' addresses, and of keys of workers.
type scope map[string]bool

// workerKey keeps a worker's name apart from the other members of a scope.
func workerKey(name string) string { return "worker " + name }

// newProblem returns a problem. service is empty if the problem belongs to no single service.
func newProblem(cause *problems.Problem, service, detail string) problem {
	return problem{Finding: problems.Finding{Problem: cause, Place: problems.Place{Service: service}}, detail: detail}
}

// key is the same while the problem lasts: its name, a slash, and for some problems a service.
func (p *problem) key() string {
	if p.reported { // its service is only an example
		return p.Name + "/"
	}
	return p.Name + "/" + p.Service
}

// isHidden reports whether the problem is shown only as the cause of others.
func (p *problem) isHidden() bool { return p.reported && !p.due }

// mayEndByItself reports whether a healthy node could have the problem for as long as it has lasted.
func (p *problem) mayEndByItself() bool { return p.Transient && !p.due && !p.needsAction }

// isUrgent reports whether rewards are being lost now, whatever the cause is.
func (p *problem) isUrgent() bool {
	return p.due && p.Severity == problems.Critical && p.Window == 0 && !p.Transient
}

// explains reports whether another problem can follow from p, for some objects at least.
func (p *problem) explains(other *problem, standalone bool) bool {
	switch {
	case !p.Explains(other.Problem), !cmp.Or(p.root, p).fitsErrorsOf(other):
		return false
	case p.explainsOnly != nil:
		return slices.Contains(p.explainsOnly, other.Problem)
	case other.seenOnDisk:
		return p.workerRuns
	case p.Problem == problems.DatabaseErrors && p.reported: // that may have been a single query
		return other.hasErrorOf(errclass.OfPostgres) && !p.ofWorker
	case other.Problem == problems.NATSDeniesAccess: // both report a limit of the server, but not a permission
		return other.hasErrorOf(errclass.OfNATS)
	case p.Partial:
		stopsBlocks := standalone && !p.ofWorker // in other networks, other identities make the blocks
		return other.Partial || stopsBlocks
	case p.Problem == problems.ServiceDown && other.IsOfPostWork():
		return p.Service == contract.ActivationService // workers talk to no other service
	default:
		return !p.ofWorker
	}
}

// describe converts a problem for clients.
func (p *problem) describe(setup problems.Setup) *pb.Problem {
	return &pb.Problem{
		Alert:      p.Name,
		Critical:   p.Severity == problems.Critical,
		Summary:    plainText(p.String()),
		Meaning:    p.Meaning,
		Resolution: validUTF8(cmp.Or(p.advice, p.advise(setup))),
		Detail:     plainText(p.detail),
		Page:       p.page,
	}
}

// codeWords are the parts of errors that only a programmer needs: the names of a package and of a statement,
// and the name that the worker of a node in one process has only internally.
var codeWords = regexp.MustCompile(`(postdata|statement \w+): |\b` + contract.SoleProcess + `:`)

// triedTLS is the first of two attempts of pgx, if Postgres has no TLS. The second attempt has the error that matters.
var triedTLS = regexp.MustCompile(`\t[^\n]*server refused TLS connection\n`)

var oneLine = strings.NewReplacer(":\n\t", ": ", "\n\t", "; ", "\n", "; ")

// plainText prepares an error for a person.
func plainText(text string) string {
	text = triedTLS.ReplaceAllString(text, "")
	return validUTF8(oneLine.Replace(codeWords.ReplaceAllString(text, "")))
}

// reasonOf returns the error of the network if err has one, without the layers that have passed it on.
func reasonOf(err error) string {
	if ofNetwork, ok := errors.AsType[*net.OpError](err); ok {
		return ofNetwork.Error()
	}
	return err.Error()
}
