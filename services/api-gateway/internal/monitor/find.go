package monitor

import (
	"path"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
)

// Find returns the identity with an id or the name of a key file, or NotFound.
func (v *Inventory) Find(text string) (*activation.IdentityStep, error) {
	file, id := text+".key", idOf(text)
	for i, identity := range v.identities {
		if text != "" && (identity.Id == id || identity.Name == text || identity.Name == file) {
			return &v.facts.steps[i], nil
		}
	}
	return nil, notHere(text)
}

func idOf(text string) string { return strings.TrimPrefix(strings.ToLower(text), "0x") }

func notHere(text string) error {
	return status.Errorf(codes.NotFound,
		"identity %.80q is not on this node; expected the name of a key file, or an id", text)
}

// Each pattern is compared with all identities.
const maxPatterns, maxPatternLength = 100, 100

// FindAll is Find for one or more texts, which may be patterns of names such as rack7-*. It returns each identity once.
func (v *Inventory) FindAll(texts []string) (out []*activation.IdentityStep, err error) {
	known := make(map[string]int, 2*len(v.identities))
	for n, i := range v.identities {
		known[i.Id], known[i.Name] = n, n
	}
	delete(known, "")
	selected := make([]bool, len(v.identities))
	patterns := 0
	for _, text := range texts {
		switch n, ok := firstOf(known, text, text+".key", idOf(text)); {
		case ok:
			selected[n] = true
		case patterns == maxPatterns:
			return nil, status.Errorf(codes.InvalidArgument, "more than %d patterns", maxPatterns)
		case !v.selectMatching(selected, text):
			return nil, notHere(text)
		default:
			patterns++
		}
	}
	for n := range selected {
		if selected[n] {
			out = append(out, &v.facts.steps[n])
		}
	}
	if len(out) == 0 {
		return nil, status.Error(codes.InvalidArgument, "identities is empty; * selects all")
	}
	return out, nil
}

func firstOf(known map[string]int, keys ...string) (int, bool) {
	for _, key := range keys {
		if n, ok := known[key]; ok {
			return n, true
		}
	}
	return 0, false
}

// selectMatching reports whether a pattern matches any name, with or without its extension.
func (v *Inventory) selectMatching(selected []bool, pattern string) (found bool) {
	if len(pattern) > maxPatternLength {
		return false
	}
	pattern = strings.TrimSuffix(pattern, ".key") + ".key"
	for n, i := range v.identities {
		if ok, _ := path.Match(pattern, i.Name); ok { // a malformed pattern matches nothing
			selected[n] = true
			found = true
		}
	}
	return found
}
