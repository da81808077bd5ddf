package postworker

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
)

func TestLane_AsksAfterAJobUnlessItHasAllProofs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		asksAtOnce := func(kind contract.TaskKind, idle bool) bool {
			l := &lane{kind: kind}
			l.idle.Store(idle)
			began := time.Now()
			l.noteJobEnded()
			require.NoError(t, l.notified.Sleep(t.Context(), time.Minute))
			return time.Since(began) == 0
		}
		require.False(t, asksAtOnce(contract.PostProve, true))
		require.True(t, asksAtOnce(contract.PostProve, false))
		require.True(t, asksAtOnce(contract.PostCheck, true))
	})
}
