package health

import (
	"context"
	"log/slog"
	"runtime"
	"time"
)

// Attach returns a logger that carries a reporter, as do all loggers derived from it. So each part of a service that
// can log a failure can also report it.
func Attach(log *slog.Logger, r Reporter) *slog.Logger { return slog.New(carrier{log.Handler(), r}) }

// Of returns the reporter of a logger, which may be nil.
func Of(log *slog.Logger) Reporter {
	if log == nil {
		return Reporter{}
	}
	c, _ := log.Handler().(carrier)
	return c.reporter
}

// Report records the outcome of one round of a loop that runs until ctx ends, and logs a failure with args. The
// operation reads like "packing ATXs". An error that an adversary can cause at will must not be reported.
func Report(ctx context.Context, log *slog.Logger, operation string, err error, args ...any) {
	Of(log).Until(ctx).Attempt(WorkFailing, operation, err)
	if err == nil || ctx.Err() != nil || !log.Enabled(ctx, slog.LevelWarn) {
		return
	}
	var caller [1]uintptr // its package decides the level
	runtime.Callers(2, caller[:])
	record := slog.NewRecord(time.Now(), slog.LevelWarn, operation+" failed; retrying", caller[0])
	record.Add(args...)
	record.Add("err", err)
	_ = log.Handler().Handle(ctx, record) // slog.Logger ignores this error too
}

type carrier struct {
	slog.Handler
	reporter Reporter
}

// WithAttrs implements slog.Handler.
func (c carrier) WithAttrs(attrs []slog.Attr) slog.Handler {
	return carrier{c.Handler.WithAttrs(attrs), c.reporter}
}

// WithGroup implements slog.Handler.
func (c carrier) WithGroup(name string) slog.Handler {
	return carrier{c.Handler.WithGroup(name), c.reporter}
}
