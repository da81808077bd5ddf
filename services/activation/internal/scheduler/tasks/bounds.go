package tasks

import "strings"

// MaxProgress is more labels or bytes than any data has. It keeps sums of what workers claim from overflowing.
const MaxProgress = 1 << 56

// BoundedCount limits a worker's count of labels or bytes.
func BoundedCount(count uint64) int64 { return int64(min(count, MaxProgress)) }

// Sanitize limits a worker's text to what rows and replies allow.
func Sanitize(text string) string {
	const maxBytes = 1000
	text = strings.ToValidUTF8(strings.ReplaceAll(text, "\x00", ""), "?")
	if len(text) > maxBytes {
		text = strings.ToValidUTF8(text[:maxBytes], "")
	}
	return text
}
