package telemetry

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/errclass"
)

var errBroken = errors.New("broken")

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
		require.Len(t, RepeatsOf(log).events, 1)
	})
}

func TestRepeats_FindsWorkThatKeepsFailing(t *testing.T) {
	for _, pause := range []time.Duration{100 * time.Millisecond, 30 * time.Second, 5 * time.Minute} {
		t.Run(pause.String(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				log := NewLogger(new(bytes.Buffer), LogConfig{Level: slog.LevelError})
				repeats := RepeatsOf(log)
				for range streakAttempts * max(1, attemptGap/pause) {
					time.Sleep(pause)
					ForService(log, "state").Warn("storing failed; retrying", "dir", "/data", KeyErr, syscall.EROFS)
				}
				require.Contains(t, repeats.failing(time.Now()), event{"state", "storing failed; retrying"})
				all := func(string) bool { return true }
				require.Empty(t, repeats.LastFailure("state", time.Now(), all), "it is of an earlier fault")
				expected := Failure{Text: "storing failed (dir /data): read-only file system", Class: errclass.ReadOnly}
				require.Equal(t, expected, repeats.LastFailure("state", time.Time{}, all))
				require.Empty(t, repeats.LastFailure("gossip", time.Time{}, all))

				time.Sleep(3*pause + minSilence)
				require.Empty(t, repeats.failing(time.Now()))
			})
		})
	}
}

func TestRepeats_OtherWarningsAreNoFailingWork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := NewLogger(new(bytes.Buffer), DefaultLogConfig())
		for range 1000 {
			log.Warn("one outage", KeyErr, errBroken)
		}
		for range 2 * streakAttempts {
			time.Sleep(attemptGap)
			log.Warn("of an adversary", KeyReason, errBroken)
			log.Warn("without an error", KeyErr, nil)
			log.WarnContext(FromLibrary(context.Background()), "of a library", KeyErr, errBroken)
		}
		log.Warn("one outage", KeyErr, errBroken)
		require.Empty(t, RepeatsOf(log).failing(time.Now()))
	})
}
