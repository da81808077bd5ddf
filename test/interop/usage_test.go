package interop

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestProcesses_ChildrenIncludeEndedOnesAndTheirOwn(t *testing.T) {
	all := processes{
		1: {cpu: 100}, 2: {parent: 1, cpu: 50, ended: 1}, 3: {parent: 2, cpu: 2, ended: 4}, 4: {parent: 3, cpu: 8},
	}
	require.InDelta(t, 15, all.children(2), 0)
	require.Zero(t, all.children(0), "a stopped node has no process")
}

func TestTimes_CompareTheKinds(t *testing.T) {
	before := times{smeshery: cost{1, 1}, goSpacemesh: cost{2, 0}}
	after := times{before.at.Add(time.Minute), cost{3, 2}, cost{7, 1}}
	require.Equal(t, "in 1m0s a Smeshery node used 3.0 s (Postgres 1.0), go-spacemesh 6.0 s (post-service 1.0): "+
		"0.50 times as much", after.since(before).String())
}
