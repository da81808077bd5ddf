package triage

import (
	"iter"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/domain/problems"
)

// anyObject stands for a problem as a whole, in place of the member of a scope.
const anyObject = ""

// tree is a problem that no other problem explains, with all that it explains.
type tree struct {
	cause        Problem
	consequences []Problem
}

// occurrence is the problem of one object.
type occurrence struct {
	object string
	// at is zero for a condition that holds now.
	at time.Time
}

func (t *tree) members() []Problem { return append([]Problem{t.cause}, t.consequences...) }

// isAllHidden is false for a cause with a known error, which is a notice until it is due.
func isAllHidden(t tree) bool {
	isShown := func(p Problem) bool { return !p.isHidden() }
	return !t.cause.hasKnownError() && !slices.ContainsFunc(t.members(), isShown)
}

// fold puts each problem below its cause. The problem of several identities may have a part in several trees. A problem
// without a cause begins a tree, unless it is set aside.
func fold(all []Problem, standalone bool, setAside func(*Problem) bool) (trees []tree, aside []Problem) {
	all = slices.Clone(all)
	slices.SortStableFunc(all, func(a, b Problem) int { return problems.CausesFirst(a.Problem, b.Problem) })
	for i := range all {
		rest := &all[i]
		for k := range nearestFirst(trees, rest) {
			if rest == nil {
				break
			}
			causes := slices.DeleteFunc(trees[k].members(), func(c Problem) bool {
				return !c.explains(rest, standalone)
			})
			var explained *Problem
			explained, rest = rest.divide(func(o occurrence) bool {
				return slices.ContainsFunc(causes, o.isConcernedBy)
			})
			if explained != nil {
				explained.root = new(trees[k].cause)
				trees[k].consequences = append(trees[k].consequences, *explained)
			}
		}
		switch {
		case rest == nil:
		case setAside(rest):
			aside = append(aside, *rest)
		default:
			trees = append(trees, tree{cause: *rest})
		}
	}
	return trees, aside
}

// nearestFirst yields the trees in the order in which they may claim a problem. Trees begin with the faults of the
// whole node. PoST work gets them in reverse, so that a disk stands below its own worker.
func nearestFirst(trees []tree, p *Problem) iter.Seq2[int, tree] {
	if p.IsOfPostWork() {
		return slices.Backward(trees)
	}
	return slices.All(trees)
}

func (o occurrence) isConcernedBy(cause Problem) bool {
	return cause.objectFor(o) == anyObject || cause.ExplainsFor[o.object]
}

// objectFor returns the object that p must concern to explain an occurrence.
func (p *Problem) objectFor(o occurrence) string {
	if p.Partial {
		return o.object
	}
	return anyObject
}

// occurrences returns at least one occurrence. For a problem with findings, it returns one for each, in their order.
func (p *Problem) occurrences() (all []occurrence) {

	for _, found := range p.Identities {
		all = append(all, occurrence{object: found.Identity.Id, at: found.At})
	}
	for object := range p.Subjects {
		all = append(all, occurrence{object: object, at: p.At})
	}
	if len(all) == 0 {
		return []occurrence{{object: anyObject, at: p.At}}
	}
	return all
}

// divide returns the part of a problem that is explained, and the rest. Either may be nil. Only the problem of
// identities can have both parts.
func (p *Problem) divide(isExplained func(occurrence) bool) (explained, rest *Problem) {
	var ofAffected, ofOthers []IdentityFinding
	for i, o := range p.occurrences() {
		switch {
		case len(p.Identities) == 0:
			if !isExplained(o) {
				return nil, p
			}
		case isExplained(o):
			ofAffected = append(ofAffected, p.Identities[i])
		default:
			ofOthers = append(ofOthers, p.Identities[i])
		}
	}
	switch {
	case len(ofOthers) == 0:
		return p, nil
	case len(ofAffected) == 0:
		return nil, p
	default:
		return p.withFindings(ofAffected), p.withFindings(ofOthers)
	}
}

func (p *Problem) withFindings(some []IdentityFinding) *Problem {
	part := IdentitiesProblem(p.Problem, some)
	part.due = p.due
	return &part
}
