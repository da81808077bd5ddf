package validator

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestOutliveDeadline_EndsOnlyWithShutdownOrTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cases := map[time.Duration]time.Duration{time.Second: time.Second, time.Hour: batchTimeout}
		for stopAfter, lasts := range cases {
			began := time.Now()
			request, stop := context.WithTimeout(t.Context(), 2*time.Second)
			shutdown := time.AfterFunc(stopAfter, stop)
			batch, cancel := outliveDeadline(request)
			<-batch.Done()
			require.Equal(t, lasts, time.Since(began))
			shutdown.Stop()
			cancel()
		}
	})
}
