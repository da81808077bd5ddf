package monitor

import (
	"iter"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
)

// tree is a problem that no other problem explains, with all that it explains.
type tree struct {
	cause        problem
	consequences []problem
}

func (t *tree) members() []problem { return append([]problem{t.cause}, t.consequences...) }

// isAllHidden is false for a cause with a known error, which is a notice until it is due.
func isAllHidden(t tree) bool {
	isShown := func(p problem) bool { return !p.isHidden() }
	return !t.cause.hasKnownError() && !slices.ContainsFunc(t.members(), isShown)
}

// arrange folds the problems of one look into trees. Those that only outlast their cause are returned apart. They
// explain nothing else, so that no fault can hide below them.
func (t *timeline) arrange(now time.Time, all []problem, standalone bool) (present, ending []tree) {
	t.advance(now)
	t.noteOnsets(all)
	present, outlasting := t.fold(all, standalone, func(p *problem) bool { return t.outlastsCause(p, standalone) })
	ending, _ = t.fold(outlasting, standalone, func(*problem) bool { return false })
	for _, each := range present {
		for _, p := range each.members() {
			t.noteCause(p)
		}
	}
	return slices.DeleteFunc(present, isAllHidden), slices.DeleteFunc(ending, isAllHidden)
}

// fold puts each problem below its cause. The problem of several identities may have a part in several trees. A problem
// without a cause begins a tree, unless it is set aside.
func (t *timeline) fold(all []problem, standalone bool, setAside func(*problem) bool) (trees []tree, aside []problem) {
	all = slices.Clone(all)
	slices.SortStableFunc(all, func(a, b problem) int { return problems.CausesFirst(a.Problem, b.Problem) })
	for i := range all {
		rest := &all[i]
		for k := range nearestFirst(trees, rest) {
			if rest == nil {
				break
			}
			causes := slices.DeleteFunc(trees[k].members(), func(c problem) bool {
				return !c.explains(rest, standalone)
			})
			var explained *problem
			explained, rest = rest.divide(func(o occurrence) bool { return t.followsFrom(o, causes) })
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
func nearestFirst(trees []tree, p *problem) iter.Seq2[int, tree] {
	if p.IsOfPostWork() {
		return slices.Backward(trees)
	}
	return slices.All(trees)
}

// followsFrom reports whether one of some causes concerns the object of an occurrence, and began before it.
func (t *timeline) followsFrom(o occurrence, causes []problem) bool {
	return slices.ContainsFunc(causes, func(cause problem) bool {
		concernsIt := cause.objectFor(o) == anyObject || cause.explainsFor[o.object]
		return concernsIt && t.precedes(&cause, o)
	})
}

// objectFor returns the object that p must concern to explain an occurrence.
func (p *problem) objectFor(o occurrence) string {
	if p.Partial {
		return o.object
	}
	return anyObject
}

// occurrences returns at least one occurrence. For a problem with findings, it returns one for each, in their order.
func (p *problem) occurrences() (all []occurrence) {
	key := p.key()
	for _, found := range p.findings {
		all = append(all, occurrence{key: key, object: found.identity.Id, lostIn: found.lostIn})
	}
	for object := range p.subjects {
		all = append(all, occurrence{key: key, object: object})
	}
	if len(all) == 0 {
		return []occurrence{{key: key, object: anyObject}}
	}
	return all
}

// divide returns the part of a problem that is explained, and the rest. Either may be nil. Only the problem of
// identities can have both parts.
func (p *problem) divide(isExplained func(occurrence) bool) (explained, rest *problem) {
	var ofAffected, ofOthers []finding
	for i, o := range p.occurrences() {
		switch {
		case len(p.findings) == 0:
			if !isExplained(o) {
				return nil, p
			}
		case isExplained(o):
			ofAffected = append(ofAffected, p.findings[i])
		default:
			ofOthers = append(ofOthers, p.findings[i])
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

func (p *problem) withFindings(some []finding) *problem {
	part := mergeFindings(p.Problem, some)
	part.due = p.due
	return &part
}

// identitiesWith returns the identities whose step has a property.
func (v *FarmView) identitiesWith(property func(*activation.IdentityStep) bool) scope {
	all := make(scope)
	for i, identity := range v.identities {
		if property(&v.rows.steps[i]) {
			all[identity.Id] = true
		}
	}
	return all
}
