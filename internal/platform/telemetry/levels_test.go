package telemetry_test

import (
	"bytes"
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

func TestLevels_OfPackages(t *testing.T) {
	const here = "github.com/smeshery/smeshery/internal/platform/telemetry_test"
	var out bytes.Buffer
	cfg := telemetry.DefaultLogConfig()
	cfg.Modules = telemetry.Modules{"here": {here}, "below": {here + "/below"}, "app": {""}}
	log := telemetry.ForService(telemetry.NewLogger(&out, cfg), "state")
	levels := telemetry.LevelsOf(log)
	require.Nil(t, telemetry.LevelsOf(slog.New(slog.DiscardHandler)))
	logs := func(level slog.Level) bool {
		out.Reset()
		log.WithGroup("g").Log(t.Context(), level, "x")
		return out.Len() > 0
	}
	for _, c := range []struct {
		module, level string
		from          slog.Level
	}{
		{"here", "debug", slog.LevelDebug},
		{"below", "error", slog.LevelDebug},
		{"here", "ERROR", slog.LevelError},
		{"below", "debug", slog.LevelError},
		{"app", "debug", slog.LevelError},
		{"*", "warn", slog.LevelWarn},
		{"here", "", slog.LevelInfo},
	} {
		require.NoError(t, levels.Set(c.module, c.level))
		for _, level := range []slog.Level{slog.LevelDebug, slog.LevelInfo, slog.LevelWarn, slog.LevelError} {
			require.Equal(t, level >= c.from, logs(level), "%v at %v", c, level)
		}
	}
	require.NoError(t, levels.Set("here", "fatal"))
	require.False(t, logs(slog.LevelError))
	require.EqualError(t, levels.Set("mesh", "warn"), "cannot find logger mesh; there are *, app, below, here")
	require.EqualError(t, levels.Set("here", "loud"), `parse level: unrecognized level: "loud"`)
	require.Error(t, (*telemetry.Levels)(nil).Set("here", "warn"))
}

func BenchmarkLevels_DebugOfAnotherPackage(b *testing.B) {
	cfg := telemetry.DefaultLogConfig()
	cfg.Modules = telemetry.Modules{"other": {"other"}}
	log := telemetry.NewLogger(&bytes.Buffer{}, cfg)
	require.NoError(b, telemetry.LevelsOf(log).Set("other", "debug"))
	for b.Loop() {
		log.Debug("x")
	}
}
