package terminal

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestTime_NamesItsZone(t *testing.T) {
	now := time.Date(2026, 10, 25, 0, 57, 21, 0, time.UTC).Local()
	zone, _ := now.Zone()
	require.Equal(t, now.Format(time.DateTime)+" "+zone, Time(now))
	require.Equal(t, now.Format(time.TimeOnly)+" "+zone, TimeOfDay(now, now))
	later := now.Add(48 * time.Hour)
	require.Equal(t, Time(later), TimeOfDay(later, now))
}

func TestWrap_KeepsTimesAndQuotedCommandsWhole(t *testing.T) {
	for _, whole := range []string{
		"2026-10-25 02:57:21 CEST",
		"2026-10-25 06:42:21 +0545",
		`"smeshery disk add 'Bob'\''s 3.5" disk'"`,
		`"chown 1:1 '/mnt/My Passport'"`,
	} {
		require.Equal(t, []string{"see", whole, "now"}, Wrap("see "+whole+" now", 5))
	}
}
