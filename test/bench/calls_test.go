package bench

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestCallsTable_HasTheFarmsThatHaveFinished(t *testing.T) {
	finished := [][]callTime{{{"`status`", 2 * time.Second}}, {{"`status`", 5 * time.Second}}}
	table := callsTable([]int{1, 100, 1000}, finished)
	require.Equal(t, "| identities | 1 | 100 | ratio |\n|---|---|---|---|\n| `status` | 2.0 s | 5.0 s | 2.5 |\n", table)
}
