package postworker

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
)

func TestFinish_ResultsWaitInTheWorkerForASlowNode(t *testing.T) {
	const tasks = 500 // more than the fake queue holds while nobody reads its results
	w := start(t, t.TempDir(), nil)
	for id := range uint64(tasks) {
		w.give(contract.Task{ID: id + 1, Attempt: 1, Kind: contract.PostProve, Input: []byte{0xff}})
	}
	haveEnded := func() bool { return strings.Count(w.logs.text(), `msg="task failed"`) == tasks }
	require.Eventually(t, haveEnded, time.Minute, 10*time.Millisecond)
	for range tasks {
		<-w.queue.finished
	}
	require.NotContains(t, w.logs.text(), "finishing task failed")
}
