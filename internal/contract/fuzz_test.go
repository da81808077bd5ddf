package contract_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/pkg/validation"
)

// FuzzMessages decodes arbitrary bytes as any message. What decodes must encode, and survive a round trip.
func FuzzMessages(f *testing.F) {
	names := slices.Sorted(maps.Keys(messages))
	for i, name := range names {
		b := protobuf.MustMarshal(full(name))
		f.Add(uint16(i), b)
		f.Add(uint16(i), b[:len(b)/2])
		f.Add(uint16(i+1), b)
	}
	f.Fuzz(func(t *testing.T, kind uint16, b []byte) {
		m := empty(names[int(kind)%len(names)])
		if protobuf.Unmarshal(b, m) != nil {
			return
		}
		// Bytes are compared instead of messages, because NaN differs from itself.
		encoded := protobuf.MustMarshal(m)
		require.NoError(t, protobuf.Unmarshal(encoded, m))
		require.Equal(t, encoded, protobuf.MustMarshal(m))
	})
}

func FuzzResult(f *testing.F) {
	form, seed := contract.SubmitTransaction().Reply, full("ValidationResult").(*contract.ValidationResult)
	f.Add(protobuf.MustMarshal(seed))
	seed.Action = validation.Ignore
	f.Add(protobuf.MustMarshal(seed))
	f.Fuzz(func(t *testing.T, b []byte) {
		var r, again validation.Result
		if form.Decode(b, &r) != nil {
			return
		}
		require.LessOrEqual(t, r.Action, validation.Reject)
		encoded, err := form.Encode(&r)
		require.NoError(t, err)
		require.NoError(t, form.Decode(encoded, &again))
		require.Equal(t, r, again)
	})
}
