package monitor

import (
	"path"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
)

// Each pattern is compared with all identities, so their number and their length are bounded.
const (
	maxPatterns      = 100
	maxPatternLength = 100
)

// Find returns the identity with an id or with the name of a key file, or NotFound. The name may lack ".key", and the
// id may be shortened. An id that fits several identities is an InvalidArgument.
func (v *FarmView) Find(text string) (*activation.IdentityStep, error) {
	position, found, err := v.newIdentityIndex().lookUp(text)
	switch {
	case err != nil:
		return nil, err
	case !found:
		return nil, identityNotFound(text)
	}
	return &v.rows.steps[position], nil
}

func identityNotFound(text string) error {
	return status.Errorf(codes.NotFound,
		"identity %.80q is not on this node; expected a key file name or an id", text)
}

// FindAll is Find for several texts, each of which must match. A text that is no name and no id is a pattern of names,
// such as rack7-*. FindAll returns each identity once, in the order of the names.
func (v *FarmView) FindAll(texts []string) ([]*activation.IdentityStep, error) {
	if len(texts) == 0 {
		return nil, status.Error(codes.InvalidArgument, "identities is empty; * selects all")
	}
	index := v.newIdentityIndex()
	selected := make([]bool, len(v.identities))
	patterns := 0
	for _, text := range texts {
		position, found, err := index.lookUp(text)
		if err != nil {
			return nil, err
		}
		if found {
			selected[position] = true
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
