package monitor

import (
	"cmp"
	"errors"
	"net"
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

// saturatingSub returns a - b, or 0 if b is larger.
func saturatingSub[T ~uint32 | ~uint64](a, b T) T { return a - min(a, b) }

func clamp[T cmp.Ordered](value, lowest, highest T) T { return min(max(value, lowest), highest) }

// reasonOf returns the error of the network if err has one, without the layers that have passed it on.
func reasonOf(err error) string {
	if ofNetwork, ok := errors.AsType[*net.OpError](err); ok {
		return ofNetwork.Error()
	}
	return err.Error()
}

// groupBy returns the elements with the same key, in the order in which each key first occurs.
func groupBy[E any, K comparable](all []E, keyOf func(*E) K) (groups [][]E) {
	indexOf := make(map[K]int)
	for i := range all {
		key := keyOf(&all[i])
		if _, isKnown := indexOf[key]; !isKnown {
			indexOf[key] = len(groups)
			groups = append(groups, nil)
		}
		groups[indexOf[key]] = append(groups[indexOf[key]], all[i])
	}
	return groups
}
