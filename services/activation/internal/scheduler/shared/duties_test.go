package shared

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestDuties_AreStalledWhileNoneIsFulfilled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var duties Duties
		<-time.After(time.Hour)
		require.Zero(t, duties.StalledFor())

		fulfilled, abandoned, last := duties.Begin(), duties.Begin(), duties.Begin()
		<-time.After(time.Minute)
		abandoned.End()
		require.Equal(t, time.Minute, duties.StalledFor())

		fulfilled.Fulfil()
		fulfilled.End()
		<-time.After(time.Second)
		require.Equal(t, time.Second, duties.StalledFor())
		last.End()
		require.Zero(t, duties.StalledFor())
	})
}
