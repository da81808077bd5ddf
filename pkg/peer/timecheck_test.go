package peer

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestTimeCheck_OnlyAMajorityContradicts(t *testing.T) {
	const hour = time.Hour
	type offsets = []time.Duration
	for name, c := range map[string]struct {
		offsets offsets
		silent  int
		doubted bool
		offset  time.Duration
	}{
		"one peer agrees":              {offsets: offsets{time.Second}},
		"one peer differs":             {offsets: offsets{-hour}, doubted: true, offset: -hour},
		"one of two differs":           {offsets: offsets{0, hour}},
		"two of four differ":           {offsets: offsets{0, 0, hour, hour}},
		"two of three differ":          {offsets: offsets{-hour, 0, hour}, doubted: true, offset: hour},
		"one of two is silent":         {offsets: offsets{0}, silent: 1},
		"only a minority has answered": {offsets: offsets{hour, hour, hour}, silent: 4, doubted: true},
		"all are silent":               {silent: 2, doubted: true},
		"none has the protocol":        {},
	} {
		start := time.Unix(1_700_000_000, 0)
		r := NewTimeRound(1, start)
		for _, offset := range c.offsets {
			r.Add(1, uint64(start.Add(offset).UnixNano()), start)
		}
		r.Silent = c.silent
		fresh := TimeCheck{Params: DefaultTimeParams()}
		running := TimeCheck{Params: fresh.Params, confirmed: true}
		for range 100 {
			_, stop := fresh.Check(r)
			require.False(t, stop, "%s: retries do not hasten the stop", name)
		}
		require.Equal(t, ClockState{Doubted: c.doubted, Offset: c.offset, Tolerance: 10 * time.Second},
			fresh.State(), name)
		running.Check(r)
		require.Equal(t, c.offset != 0, running.State().Doubted, name)
	}
}
