package monitor

import (
	"testing"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
)

// The lines in the output of a node must not make it read its status every second for ever.
func TestNextStatus_OnlyALiveClientShortensTheInterval(t *testing.T) {
	m := &Monitor{}
	s := &Snapshot{Status: new(pb.Status)}
	m.current.Store(s)
	require.Same(t, s.Status, m.NextStatus(t.Context(), nil, false))
	require.Empty(t, m.used.C())
	require.Same(t, s.Status, m.NextStatus(t.Context(), nil, true))
	require.Len(t, m.used.C(), 1)
}
