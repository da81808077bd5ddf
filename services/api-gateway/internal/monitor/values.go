package monitor

import (
	"cmp"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"
)

// Window returns at most limit elements from offset on.
func Window[T any](all []T, offset, limit uint32) []T {
	all = all[min(len(all), int(offset)):]
	return all[:min(len(all), int(limit))]
}

// optionalTimestamp returns nil for nil.
func optionalTimestamp(t *time.Time) *timestamppb.Timestamp {
	if t == nil {
		return nil
	}
	return timestamppb.New(*t)
}

// validUTF8 repairs a text from outside, because protobuf cannot encode a message with invalid UTF-8.
func validUTF8(text string) string { return strings.ToValidUTF8(text, "?") }

// errorText returns an error as a text for protobuf; empty for nil.
func errorText(err error) string {
	if err == nil {
		return ""
	}
	return validUTF8(err.Error())
}

// trueFirst is a comparison that sorts true before false.
func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

// saturatingSub returns a - b, or 0 if b is larger.
func saturatingSub[T ~uint32 | ~uint64](a, b T) T { return a - min(a, b) }

func clamp[T cmp.Ordered](value, lowest, highest T) T { return min(max(value, lowest), highest) }
