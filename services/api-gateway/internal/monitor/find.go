package monitor

import (
	"path"
	"slices"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
)

// Each pattern is compared with all identities, so their number and their length are bounded.
const (
	maxPatterns      = 100
	maxPatternLength = 100
)

// Find returns the identity with an id or with the name of a key file, or NotFound. The name may lack ".key".
func (v *FarmView) Find(text string) (*activation.IdentityStep, error) {
	if text == "" {
		return nil, identityNotFound(text)
	}
	id := normalizeID(text)
	names := []string{text, text + ".key"}
	for i, identity := range v.identities {
		if identity.Id == id || slices.Contains(names, identity.Name) {
			return &v.rows.steps[i], nil
		}
	}
	return nil, identityNotFound(text)
}

func normalizeID(text string) string { return strings.TrimPrefix(strings.ToLower(text), "0x") }

func identityNotFound(text string) error {
	return status.Errorf(codes.NotFound,
		"identity %.80q is not on this node; expected the name of a key file, or an id", text)
}

// FindAll is Find for several texts, each of which must match. A text that is no name and no id is a pattern of names,
// such as rack7-*. FindAll returns each identity once, in the order of the names.
func (v *FarmView) FindAll(texts []string) ([]*activation.IdentityStep, error) {
	if len(texts) == 0 {
		return nil, status.Error(codes.InvalidArgument, "identities is empty; * selects all")
	}
	positions := v.positionsByNameAndID()
	selected := make([]bool, len(v.identities))
	patterns := 0
	for _, text := range texts {
		if i, ok := lookUpAny(positions, text, text+".key", normalizeID(text)); ok {
			selected[i] = true
			continue
		}
		patterns++
		if patterns > maxPatterns {
			return nil, status.Errorf(codes.InvalidArgument, "more than %d patterns", maxPatterns)
		}
		if matched := v.selectMatching(selected, text); !matched {
			return nil, identityNotFound(text)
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

func (v *FarmView) positionsByNameAndID() map[string]int {
	positions := make(map[string]int, 2*len(v.identities))
	for i, identity := range v.identities {
		positions[identity.Id] = i
		if identity.Name != "" {
			positions[identity.Name] = i
		}
	}
	return positions
}

func lookUpAny(positions map[string]int, keys ...string) (int, bool) {
	for _, key := range keys {
		if i, ok := positions[key]; ok {
			return i, true
		}
	}
	return 0, false
}

// selectMatching selects the identities whose names match a pattern, with or without ".key".
func (v *FarmView) selectMatching(selected []bool, pattern string) (matched bool) {
	if len(pattern) > maxPatternLength {
		return false
	}
	pattern = strings.TrimSuffix(pattern, ".key") + ".key"
	for i, identity := range v.identities {
		if ok, _ := path.Match(pattern, identity.Name); ok { // a malformed pattern matches nothing
			selected[i] = true
			matched = true
		}
	}
	return matched
}
