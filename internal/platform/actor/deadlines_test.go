package actor

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestDeadlines_NameTheStepThatHangsLongest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var work Deadlines
		endSecond := work.Begin("second", 2*time.Minute)
		endFirst := work.Begin("first", time.Minute)
		<-time.After(time.Minute + time.Second)
		require.NoError(t, work.Overdue(time.Second))

		<-time.After(time.Hour)
		require.ErrorIs(t, work.Overdue(time.Second), ErrOverdue)
		require.ErrorContains(t, work.Overdue(time.Second), "first should have finished 1h0m1s ago")
		endFirst()
		require.ErrorContains(t, work.Overdue(time.Second), "second")
		endSecond()
		require.NoError(t, work.Overdue(0))
	})
}
