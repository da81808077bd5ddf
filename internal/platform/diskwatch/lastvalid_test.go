package diskwatch_test

import (
	"os"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/diskwatch"
)

func TestLastValid_HungReadDelaysOnlyItsFirstSecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var reads atomic.Int32
		diskReturns := make(chan struct{})
		current, err := diskwatch.LastValid(func() (int32, error) {
			n := reads.Add(1)
			switch n {
			case 2:
				<-diskReturns
			case 4:
				return 0, os.ErrNotExist
			}
			return n, nil
		})
		require.NoError(t, err)
		began := time.Now()
		for range 100 {
			require.EqualValues(t, 1, current())
		}
		require.Equal(t, time.Second, time.Since(began))
		require.EqualValues(t, 2, reads.Load(), "threads must not pile up")

		close(diskReturns)
		synctest.Wait()
		require.EqualValues(t, 3, current())
		require.EqualValues(t, 3, current(), "a failed read changes nothing")
	})
}
