package tags

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// Max is the most tags that an identity has.
const Max = 64

// ReservedPrefix begins the keys of Smeshery's own labels in Kubernetes, which are not tags.
const ReservedPrefix = "smeshery.io/"

// ErrInvalid is returned for a text that is no tag or no selector.
var ErrInvalid = errors.New("invalid tag")

const (
	word      = `[A-Za-z0-9]([A-Za-z0-9_.-]{0,61}[A-Za-z0-9])?`
	dnsLabel  = `[a-z0-9]([a-z0-9-]*[a-z0-9])?`
	maxPrefix = 253
	wordRule  = "up to 63 of A-Z, a-z, 0-9, -, _ and ., with a letter or a digit at both ends"
)

var (
	validKey   = regexp.MustCompile(`^(` + dnsLabel + `(\.` + dnsLabel + `)*/)?` + word + `$`)
	validValue = regexp.MustCompile(`^(` + word + `)?$`)
)

// Set has the value of each key.
type Set map[string]string

// Parse reads KEY=VALUE pairs that are separated by commas.
func Parse(text string) (Set, error) {
	set := make(Set)
	for pair := range strings.SplitSeq(text, ",") {
		key, value, isPair := strings.Cut(strings.TrimSpace(pair), "=")
		if !isPair {
			return nil, fmt.Errorf("%w %.80q: expected KEY=VALUE, or KEY= to remove it", ErrInvalid, pair)
		}
		if _, isRepeated := set[key]; isRepeated {
			return nil, fmt.Errorf("%w: the key %.80q is given twice", ErrInvalid, key)
		}
		set[key] = value
	}
	return set, set.Check()
}

// CheckKey returns ErrInvalid unless a text can be the key of a tag.
func CheckKey(key string) error {
	switch {
	case strings.IndexByte(key, '/') > maxPrefix || !validKey.MatchString(key):
		return fmt.Errorf("%w key %.80q: expected %s", ErrInvalid, key, wordRule)
	case strings.HasPrefix(key, ReservedPrefix):
		return fmt.Errorf("%w key %.80q: the prefix %s is reserved", ErrInvalid, key, ReservedPrefix)
	}
	return nil
}

func check(key, value string) error {
	if !validValue.MatchString(value) {
		return fmt.Errorf("%w value %.80q: expected %s", ErrInvalid, value, wordRule)
	}
	return CheckKey(key)
}

// Check returns ErrInvalid for a malformed tag, or for more than Max.
func (s Set) Check() error {
	if len(s) > Max {
		return fmt.Errorf("%w: there are %d, expected at most %d", ErrInvalid, len(s), Max)
	}
	for _, key := range slices.Sorted(maps.Keys(s)) {
		if err := check(key, s[key]); err != nil {
			return err
		}
	}
	return nil
}

// With returns a copy in which some tags are set or removed.
func (s Set) With(changes Set) Set {
	out := make(Set, len(s)+len(changes))
	maps.Copy(out, s)
	maps.Copy(out, changes)
	maps.DeleteFunc(out, func(_, value string) bool { return value == "" })
	return out
}

// String returns the text that Parse reads, sorted by key.
func (s Set) String() string {
	var pairs []string
	for _, key := range slices.Sorted(maps.Keys(s)) {
		pairs = append(pairs, key+"="+s[key])
	}
	return strings.Join(pairs, ",")
}
