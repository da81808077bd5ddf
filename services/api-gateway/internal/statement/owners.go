package statement

import (
	"maps"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/domain/tags"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Selection selects rewards. Its zero value selects all.
type Selection struct {
	// Named has the identities whose rewards are all selected.
	Named map[wire.NodeID]bool
	// Selectors select a reward by the tags at its time.
	Selectors []tags.Selector
}

func (s *Selection) matches(id wire.NodeID, set tags.Set) bool {
	if len(s.Named) == 0 && len(s.Selectors) == 0 {
		return true
	}
	return s.Named[id] || slices.ContainsFunc(s.Selectors, func(s tags.Selector) bool { return s.Matches(set) })
}

// Owners follows the tags of identities through time.
type Owners struct {
	selection  Selection
	identities map[wire.NodeID]*owner
}

type owner struct {
	tags    tags.Set
	pending tags.History
}

// NewOwners returns the Owners of those identities that the selection has matched at any time.
func NewOwners(selection Selection, ids []wire.NodeID, histories map[wire.NodeID]tags.History) *Owners {
	o := &Owners{selection: selection, identities: make(map[wire.NodeID]*owner)}
	for _, id := range ids {
		if selection.hasEverMatched(id, histories[id]) {
			o.identities[id] = &owner{pending: histories[id]}
		}
	}
	return o
}

// HasEverMatched reports whether a selector has matched one of some identities at any time.
func HasEverMatched(selector tags.Selector, ids []wire.NodeID, histories map[wire.NodeID]tags.History) bool {
	alone := Selection{Selectors: []tags.Selector{selector}}
	return slices.ContainsFunc(ids, func(id wire.NodeID) bool { return alone.hasEverMatched(id, histories[id]) })
}

func (s *Selection) hasEverMatched(id wire.NodeID, history tags.History) bool {
	var set tags.Set
	for !s.matches(id, set) {
		if len(history) == 0 {
			return false
		}
		set, history = history.Advance(set, time.UnixMicro(history[0].Time+1))
	}
	return true
}

// IDs returns the identities whose rewards may be selected.
func (o *Owners) IDs() []wire.NodeID { return slices.Collect(maps.Keys(o.identities)) }

// At returns the tags that one of IDs had at a time, and reports whether a reward of that time is selected.
func (o *Owners) At(id wire.NodeID, earned time.Time) (_ tags.Set, isSelected bool) {
	identity := o.identities[id]
	identity.tags, identity.pending = identity.pending.Advance(identity.tags, earned)
	return identity.tags, o.selection.matches(id, identity.tags)
}
