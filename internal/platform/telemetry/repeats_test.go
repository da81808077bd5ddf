package telemetry

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestRepeats_NoFaultFloodsTheLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out bytes.Buffer
		log := NewLogger(&out, DefaultLogConfig())
		const warnings, duration = 60_000, 9 * time.Minute
		for i := range warnings {
			log.With(KeyPeer, i).Warn("dial failed")
			time.Sleep(duration / warnings)
		}
		require.LessOrEqual(t, strings.Count(out.String(), "\n"), burstLines+int(duration/lineInterval))
		require.Regexp(t, `suppressed=33\d\d\n$`, out.String())

		log.Warn("another fault")
		require.Contains(t, out.String(), "another fault")
	})
}

func TestRepeats_MessagesWithoutEndShareALimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out bytes.Buffer
		log := NewLogger(&out, DefaultLogConfig())
		for i := range 10 * maxEvents {
			log.Warn(fmt.Sprint("message ", i))
		}
		require.Equal(t, maxEvents+burstLines, strings.Count(out.String(), "\n"))

		time.Sleep(forgetAfter + time.Second)
		log.Warn("later")
		require.Len(t, log.Handler().(*leveled).repeats.events, 1)
	})
}
