package db

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/wire"
)

var errUnreadable = errors.New("unreadable")

// slowDigests needs a second for a range, which has one digest in its first layer. It fails after the layer last.
type slowDigests struct{ last wire.LayerID }

func (s slowDigests) Digests(ctx context.Context, from, _ wire.LayerID) ([]Digest, error) {
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-time.After(time.Second):
	}
	if from > s.last {
		return nil, errUnreadable
	}
	return []Digest{{Layer: from}}, nil
}

func TestReadAhead_ReadsWhileItsCallerWorks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		source := ReadAhead(t.Context(), slowDigests{last: 100})
		read := func(from wire.LayerID) (waited time.Duration) {
			began := time.Now()
			rows, err := source.Digests(t.Context(), from, from+9)
			require.NoError(t, err)
			require.Equal(t, []Digest{{Layer: from}}, rows)
			waited = time.Since(began)
			time.Sleep(time.Second) // the caller's work, in virtual time
			return waited
		}
		require.Equal(t, time.Second, read(10))
		require.Zero(t, read(20))
		require.Equal(t, time.Second, read(100), "a range that was not expected")

		_, err := source.Digests(t.Context(), 110, 119)
		require.ErrorIs(t, err, errUnreadable)
		began := time.Now()
		source.Stop()
		require.Zero(t, time.Since(began), "the range after the last one is not awaited")
	})
}
