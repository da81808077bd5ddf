package tags

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Change sets or removes one tag of an identity.
type Change struct {
	Key   string `json:"key"`
	Value string `json:"value"`
	// Time is in microseconds since 1970. No two changes of an identity's key have the same.
	Time int64 `json:"time"`
}

// Check returns ErrInvalid for a malformed tag, or for a time that has no text.
func (c Change) Check() error {
	if year := time.UnixMicro(c.Time).UTC().Year(); year < 1970 || year > 9999 {
		return fmt.Errorf("%w change in the year %d", ErrInvalid, year)
	}
	return check(c.Key, c.Value)
}

// History has the changes of one identity's tags, the oldest first. Its text has a line "TIME KEY=VALUE" for each. In
// JSON that is a single value, so a long history does not count against the limits of a backup.
type History []Change

// Advance returns the tags that hold before a time, if set held before the history, and the changes from then on.
func (h History) Advance(set Set, until time.Time) (Set, History) {
	changes := make(Set)
	for len(h) > 0 && h[0].Time < until.UnixMicro() {
		changes[h[0].Key] = h[0].Value
		h = h[1:]
	}
	if len(changes) == 0 {
		return set, h
	}
	return set.With(changes), h
}

// Current returns the tags after all changes.
func (h History) Current() Set {
	last := make(Set)
	for _, c := range h {
		last[c.Key] = c.Value
	}
	return Set{}.With(last)
}

// MarshalText implements encoding.TextMarshaler.
func (h History) MarshalText() (text []byte, _ error) {
	for _, c := range h {
		text = fmt.Appendf(text, "%s %s=%s\n", time.UnixMicro(c.Time).UTC().Format(time.RFC3339Nano), c.Key, c.Value)
	}
	return text, nil
}

// UnmarshalText implements encoding.TextUnmarshaler.
func (h *History) UnmarshalText(text []byte) error {
	*h = nil
	for line := range strings.Lines(string(text)) {
		stamp, pair, _ := strings.Cut(strings.TrimSpace(line), " ")
		key, value, isPair := strings.Cut(pair, "=")
		changed, err := time.Parse(time.RFC3339, stamp)
		if err != nil || !isPair {
			return fmt.Errorf("%w change %.80q: expected TIME KEY=VALUE", ErrInvalid, line)
		}
		change := Change{key, value, changed.UnixMicro()}
		if err := change.Check(); err != nil {
			return err
		}
		*h = append(*h, change)
	}
	slices.SortStableFunc(*h, func(a, b Change) int { return cmp.Compare(a.Time, b.Time) })
	return nil
}
