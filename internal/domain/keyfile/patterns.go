package keyfile

import (
	"fmt"
	"path"
	"slices"
	"strings"
)

// Patterns choose identities by the names of their key files, in the syntax of
// path.Match.
type Patterns []string

// IsPattern reports whether a text has a wildcard.
func IsPattern(text string) bool { return strings.ContainsAny(text, "*?[") }

// Check returns an error for the first malformed pattern.
func (p Patterns) Check() error {
	for _, pattern := range p {
		if _, err := path.Match(pattern, ""); err != nil {
			return fmt.Errorf("%q: %w", pattern, err)
		}
	}
	return nil
}

// Match reports whether a pattern matches the name.
func (p Patterns) Match(name string) bool {
	return slices.ContainsFunc(p, func(pattern string) bool {
		ok, _ := path.Match(pattern, name)
		return ok
	})
}
