package p2p

import (
	"context"
	"log/slog"
	"maps"
	"slices"

	golog "github.com/ipfs/go-log/v2"
	"github.com/libp2p/go-libp2p/gologshim"
	"go.uber.org/zap/zapcore"
)

// logLibraries has libp2p's packages log records from a level on with the logger of the host that
// listens last: their loggers are variables of the process. By default they write to stderr.
func logLibraries(log *slog.Logger, least slog.Level) {
	h := libraryHandler{log.Handler(), least}
	gologshim.SetDefaultHandler(h)
	golog.SetPrimaryCore(zapHandler{h})
	golog.SetAllLoggers(golog.LevelDebug) // h drops what is below the level
}

// libraryHandler lowers the level of records: no error of a library needs an operator, and most
// are about single connections.
type libraryHandler struct {
	slog.Handler
	least slog.Level
}

func lowered(level slog.Level) slog.Level {
	if level >= slog.LevelError {
		return slog.LevelWarn
	}
	return slog.LevelDebug
}

// Enabled implements slog.Handler.
func (h libraryHandler) Enabled(ctx context.Context, level slog.Level) bool {
	return level >= h.least && h.Handler.Enabled(ctx, lowered(level))
}

// Handle implements slog.Handler.
func (h libraryHandler) Handle(ctx context.Context, r slog.Record) error {
	r.Level = lowered(r.Level)
	return h.Handler.Handle(ctx, r)
}

// WithAttrs implements slog.Handler.
func (h libraryHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return libraryHandler{h.Handler.WithAttrs(attrs), h.least}
}

// WithGroup implements slog.Handler.
func (h libraryHandler) WithGroup(name string) slog.Handler {
	return libraryHandler{h.Handler.WithGroup(name), h.least}
}

// zapHandler passes the records of go-log, which the DHT uses, to a slog.Handler.
type zapHandler struct{ slog.Handler }

var zapLevels = map[zapcore.Level]slog.Level{
	zapcore.DebugLevel: slog.LevelDebug, zapcore.InfoLevel: slog.LevelInfo, zapcore.WarnLevel: slog.LevelWarn,
}

func slogLevel(level zapcore.Level) slog.Level {
	if l, ok := zapLevels[level]; ok {
		return l
	}
	return slog.LevelError
}

// Enabled implements zapcore.Core.
func (h zapHandler) Enabled(level zapcore.Level) bool {
	return h.Handler.Enabled(context.Background(), slogLevel(level))
}

// With implements zapcore.Core.
func (h zapHandler) With(fields []zapcore.Field) zapcore.Core {
	return zapHandler{h.WithAttrs(attributes(fields))}
}

// Check implements zapcore.Core.
func (h zapHandler) Check(e zapcore.Entry, to *zapcore.CheckedEntry) *zapcore.CheckedEntry {
	if !h.Enabled(e.Level) {
		return to
	}
	return to.AddCore(e, h)
}

// Write implements zapcore.Core.
func (h zapHandler) Write(e zapcore.Entry, fields []zapcore.Field) error {
	r := slog.NewRecord(e.Time, slogLevel(e.Level), e.Message, e.Caller.PC)
	r.AddAttrs(slog.String("logger", e.LoggerName))
	r.AddAttrs(attributes(fields)...)
	return h.Handle(context.Background(), r)
}

// Sync implements zapcore.Core.
func (zapHandler) Sync() error { return nil }

func attributes(fields []zapcore.Field) (out []slog.Attr) {
	encoded := zapcore.NewMapObjectEncoder()
	for _, f := range fields {
		f.AddTo(encoded)
	}
	for _, key := range slices.Sorted(maps.Keys(encoded.Fields)) {
		out = append(out, slog.Any(key, encoded.Fields[key]))
	}
	return out
}
