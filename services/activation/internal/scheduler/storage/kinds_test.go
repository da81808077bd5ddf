package storage

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
)

func TestKinds_HaveTheirResultsVerified(t *testing.T) {
	for _, kind := range contract.TaskKinds() {
		require.NotNil(t, specOf(kind).verify, kind)
	}
}

func TestAcquire_RefusesAnUnknownKind(t *testing.T) {
	q := queue(t, Config{})
	kinds := []contract.TaskKind{contract.PostProve, "Dig"}
	_, err := q.Acquire(t.Context(), worker("w"), contract.AcquireRequest{Kinds: kinds, Max: 1})
	require.ErrorIs(t, err, bus.BadRequest)
}
