package tags

import (
	"fmt"
	"path"
	"slices"
	"strings"
)

// Selector matches the tags that meet all its conditions.
type Selector []condition

type condition struct {
	key, pattern string
	isNegated    bool
}

// IsSelector reports whether a text is meant for ParseSelector, and not a name, an id or a pattern of names.
func IsSelector(text string) bool { return strings.Contains(text, "=") }

// ParseSelector reads conditions that are separated by commas. KEY=PATTERN requires a tag whose value matches in the
// syntax of path.Match, and KEY= requires that there is no such tag. With != a condition means the opposite.
func ParseSelector(text string) (Selector, error) {
	const maxLength = 1000
	if len(text) > maxLength {
		return nil, fmt.Errorf("%w selector: it has %d bytes, expected at most %d", ErrInvalid, len(text), maxLength)
	}
	var selector Selector
	for term := range strings.SplitSeq(text, ",") {
		key, pattern, isPair := strings.Cut(strings.TrimSpace(term), "=")
		pattern = strings.TrimPrefix(pattern, "=") // kubectl also accepts ==
		if _, err := path.Match(pattern, ""); err != nil || !isPair {
			return nil, fmt.Errorf("%w selector %.80q: expected KEY=VALUE or KEY!=VALUE", ErrInvalid, text)
		}
		key, isNegated := strings.CutSuffix(key, "!")
		if err := CheckKey(key); err != nil {
			return nil, err
		}
		selector = append(selector, condition{key, pattern, isNegated})
	}
	return selector, nil
}

// Matches reports whether a set meets all conditions.
func (s Selector) Matches(set Set) bool {
	return !slices.ContainsFunc(s, func(c condition) bool { return c.matches(set[c.key]) == c.isNegated })
}

// Keys returns the key of each condition.
func (s Selector) Keys() (keys []string) {
	for _, c := range s {
		keys = append(keys, c.key)
	}
	return keys
}

// String returns the text that ParseSelector reads.
func (s Selector) String() string {
	terms := make([]string, len(s))
	for i, c := range s {
		terms[i] = c.key + "=" + c.pattern
		if c.isNegated {
			terms[i] = c.key + "!=" + c.pattern
		}
	}
	return strings.Join(terms, ",")
}

func (c condition) matches(value string) bool {
	if value == "" {
		return c.pattern == ""
	}
	isMatch, _ := path.Match(c.pattern, value) // ParseSelector has checked it
	return isMatch
}
