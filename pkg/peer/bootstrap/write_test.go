package bootstrap

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/wire"
)

func encode(u *Update) []byte {
	var b bytes.Buffer
	_ = Write(&b, u.Epoch, u.Beacon, func(yield func(wire.ATXID, error) bool) {
		for _, id := range u.ActiveSet {
			yield(id, nil)
		}
	})
	return b.Bytes()
}

func TestLength_IsThatOfWrite(t *testing.T) {
	for n := range 3 {
		require.Len(t, encode(&Update{Epoch: 1234, ActiveSet: make([]wire.ATXID, n)}), Length(1234, n))
	}
}
