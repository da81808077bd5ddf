package monitor

import (
	"path"
	"slices"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/tags"
)

// Each pattern and each condition on tags is compared with all identities, so their number and length are bounded.
const (
	maxPatterns      = 100
	maxPatternLength = 100
)

// identitySelector is a name, an id, a pattern of names such as rack7-*, or conditions on tags.
type identitySelector struct {
	text string
	// position is that of the identity with the name or the id, if there is one.
	position int
	isNamed  bool
	tags     tags.Selector
}

func (s *identitySelector) notFound() error {
	if s.tags != nil {
		return status.Errorf(codes.NotFound, "no identity on this node has the tags %.80q", s.text)
	}
	return status.Errorf(codes.NotFound,
		"identity %.80q is not on this node; expected a key file name or an id, a pattern, or KEY=VALUE", s.text)
}

// parseSelectors fails with InvalidArgument. A name may lack ".key", and an id may be shortened as long as it fits only
// one identity.
func (v *FarmView) parseSelectors(texts []string) ([]identitySelector, error) {
	index := v.newIdentityIndex()
	selectors := make([]identitySelector, len(texts))
	patterns := 0
	for i, text := range texts {
		s := &selectors[i]
		s.text = text
		var err error
		if s.position, s.isNamed, err = index.lookUp(text); err != nil {
			return nil, err
		}
		if s.isNamed {
			continue
		}
		patterns++
		if patterns > maxPatterns {
			return nil, status.Errorf(codes.InvalidArgument, "more than %d patterns", maxPatterns)
		}
		if !tags.IsSelector(text) {
			continue
		}
		if s.tags, err = tags.ParseSelector(text); err != nil {
			return nil, status.Error(codes.InvalidArgument, err.Error())
		}
	}
	return selectors, nil
}

// positionsOf returns the positions of the identities that a selector matches. A pattern may lack ".key".
func (v *FarmView) positionsOf(s *identitySelector) (positions []int) {
	if s.isNamed {
		return []int{s.position}
	}
	pattern := strings.TrimSuffix(s.text, ".key") + ".key"
	for i, identity := range v.identities {
		var isMatch bool
		if s.tags != nil {
			isMatch = s.tags.Matches(identity.Tags)
		} else if len(s.text) <= maxPatternLength {
			isMatch, _ = path.Match(pattern, identity.Name) // a malformed pattern matches nothing
		}
		if isMatch {
			positions = append(positions, i)
		}
	}
	return positions
}

// Find returns the identity that a selector matches. The error is NotFound, or InvalidArgument if there are several.
func (v *FarmView) Find(text string) (*activation.IdentityStep, error) {
	found, err := v.FindAll([]string{text})
	if err != nil {
		return nil, err
	}
	if len(found) > 1 {
		return nil, status.Errorf(codes.InvalidArgument, "%.80q matches %d identities, expected one", text, len(found))
	}
	return found[0], nil
}

// FindAll returns the identities that some selectors match, each once and in the order of the names. Each selector must
// match one.
func (v *FarmView) FindAll(texts []string) ([]*activation.IdentityStep, error) {
	if len(texts) == 0 {
		return nil, status.Error(codes.InvalidArgument, "identities is empty; * selects all")
	}
	selectors, err := v.parseSelectors(texts)
	if err != nil {
		return nil, err
	}
	selected := make([]bool, len(v.identities))
	for _, s := range selectors {
		positions := v.positionsOf(&s)
		if len(positions) == 0 {
			return nil, s.notFound()
		}
		if err := v.checkKeys(s.tags); err != nil {
			return nil, err
		}
		for _, position := range positions {
			selected[position] = true
		}
	}
	var found []*activation.IdentityStep
	for i := range selected {
		if selected[i] {
			found = append(found, &v.rows.steps[i])
		}
	}
	return found, nil
}

// checkKeys refuses a key that no identity has. With != or an empty value, a typo in it would select all identities.
func (v *FarmView) checkKeys(selector tags.Selector) error {
	for _, key := range selector.Keys() {
		if !slices.ContainsFunc(v.identities, func(i *pb.Identity) bool { return i.Tags[key] != "" }) {
			return status.Errorf(codes.NotFound, "no identity on this node has a tag with the key %.80q", key)
		}
	}
	return nil
}

// HasAll reports whether each selector is the name or the id of an identity in this view.
func (v *FarmView) HasAll(texts []string) bool {
	selectors, err := v.parseSelectors(texts)
	return err == nil && !slices.ContainsFunc(selectors, func(s identitySelector) bool { return !s.isNamed })
}

// selected returns the identities that any of some selectors matches, which may be none.
func (v *FarmView) selected(texts []string) (map[*pb.Identity]bool, error) {
	selectors, err := v.parseSelectors(texts)
	selected := make(map[*pb.Identity]bool)
	for _, s := range selectors {
		for _, position := range v.positionsOf(&s) {
			selected[v.identities[position]] = true
		}
	}
	return selected, err
}

// identityIndex has the positions of identities by their names, and by the first digits of their ids.
type identityIndex struct {
	identities []*pb.Identity
	byName     map[string]int
	byDigits   map[string][]int
}

func (v *FarmView) newIdentityIndex() identityIndex {
	index := identityIndex{
		identities: v.identities,
		byName:     make(map[string]int, len(v.identities)),
		byDigits:   make(map[string][]int, len(v.identities)),
	}
	for position, identity := range v.identities {
		if identity.Name != "" {
			index.byName[identity.Name] = position
		}
		digits := identity.Id[:keyfile.MinIDDigits]
		index.byDigits[digits] = append(index.byDigits[digits], position)
	}
	return index
}

// lookUp prefers a name to an id, because a name can consist of hexadecimal digits.
func (x identityIndex) lookUp(text string) (position int, found bool, _ error) {
	for _, name := range []string{text, text + ".key"} {
		if named, ok := x.byName[name]; ok {
			return named, true, nil
		}
	}
	id, isID := keyfile.ParseShortID(text)
	if !isID {
		return 0, false, nil
	}
	for _, candidate := range x.byDigits[id.Head[:keyfile.MinIDDigits]] {
		if !id.Matches(x.identities[candidate].Id) {
			continue
		}
		if found {
			return 0, false, status.Errorf(codes.InvalidArgument,
				"several identities have an id like %.80q; use the key file name or the full id", text)
		}
		position = candidate
		found = true
	}
	return position, found, nil
}
