package outlook

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestEnds_WaitingTasksFollowThoseOfTheirLane(t *testing.T) {
	at := func(seconds int64) time.Time { return time.Unix(seconds, 0) }
	queue := []Task{{"a", 30, 0}, {"a", 10, 1}, {"b", 5, 0}, {"a", 40, 4}, {"a", 20, 0}}
	require.Equal(t, []time.Time{at(16), at(10), {}, at(10), at(20)}, Ends(queue, at(0)))
}
