package monitor

import (
	"slices"

	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
)

// tree is a problem that no other problem explains, with all that it explains.
type tree struct {
	cause        problem
	consequences []problem
}

func (t *tree) members() []problem { return append([]problem{t.cause}, t.consequences...) }

// fold puts each problem below its cause. The problem of several identities may have a part in several trees.
func (v *FarmView) fold(all []problem) (trees []tree) {
	all = slices.Clone(all)
	slices.SortStableFunc(all, func(a, b problem) int { return problems.CausesFirst(a.Problem, b.Problem) })
	for i := range all {
		rest := &all[i]
		for k := 0; k < len(trees) && rest != nil; k++ {
			var explained *problem
			explained, rest = v.divide(rest, trees[k].members())
			if explained != nil {
				trees[k].consequences = append(trees[k].consequences, *explained)
			}
		}
		if rest != nil {
			trees = append(trees, tree{cause: *rest})
		}
	}
	return slices.DeleteFunc(trees, func(t tree) bool {
		return !slices.ContainsFunc(t.members(), func(p problem) bool { return !p.isHidden() })
	})
}

// divide returns the part of a problem that some others explain, and the rest. Either may be nil.
func (v *FarmView) divide(p *problem, others []problem) (explained, rest *problem) {
	causes := slices.DeleteFunc(slices.Clone(others), func(other problem) bool { return !other.explains(p) })
	if len(causes) == 0 {
		return nil, p
	}
	isAffected := func(member string) bool {
		return slices.ContainsFunc(causes, func(c problem) bool { return !c.Partial || c.explainsFor[member] })
	}
	if len(p.findings) > 0 {
		return p.divideFindings(isAffected)
	}
	stopsWholeNode := slices.ContainsFunc(causes, func(cause problem) bool { return !cause.Partial })
	mayStopLayers := stopsWholeNode || v.rows.standalone // in other networks, other identities make the blocks
	if !p.Partial && !mayStopLayers {
		return nil, p
	}
	for member := range p.subjects {
		if !isAffected(member) {
			return nil, p
		}
	}
	return p, nil
}

// divideFindings is divide for the problem of some identities.
func (p *problem) divideFindings(isAffected func(id string) bool) (explained, rest *problem) {
	var ofAffected, ofOthers []finding
	for _, found := range p.findings {
		if isAffected(found.identity.Id) {
			ofAffected = append(ofAffected, found)
		} else {
			ofOthers = append(ofOthers, found)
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
