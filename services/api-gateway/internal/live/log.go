package live

import (
	"context"
	"log/slog"
	"runtime/debug"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v1"
)

// Log returns a handler that passes records to next, and records of level error or above to
// the streams of errors as well (spec 09 §5.1, ErrorStream).
func (h *Hub) Log(next slog.Handler) slog.Handler { return &errorHandler{next, h} }

type errorHandler struct {
	slog.Handler
	hub *Hub
}

// Enabled implements slog.Handler. Errors are streamed even if next does not log them.
func (e *errorHandler) Enabled(ctx context.Context, level slog.Level) bool {
	return level >= slog.LevelError || e.Handler.Enabled(ctx, level)
}

// Handle implements slog.Handler.
func (e *errorHandler) Handle(ctx context.Context, r slog.Record) error {
	if r.Level >= slog.LevelError && e.hub.hasSubscribers(KindErrors) {
		e.hub.Emit(Error{Level: pb.LogLevel_LOG_LEVEL_ERROR, Text: r.Message, Stack: string(debug.Stack())})
	}
	if !e.Handler.Enabled(ctx, r.Level) {
		return nil
	}
	return e.Handler.Handle(ctx, r)
}

// WithAttrs implements slog.Handler.
func (e *errorHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return &errorHandler{e.Handler.WithAttrs(attrs), e.hub}
}

// WithGroup implements slog.Handler.
func (e *errorHandler) WithGroup(name string) slog.Handler {
	return &errorHandler{e.Handler.WithGroup(name), e.hub}
}

// Shutdown notifies the streams of errors that the node stops.
func (h *Hub) Shutdown() {
	h.Emit(Error{Level: pb.LogLevel_LOG_LEVEL_INFO, Text: "node is shutting down"})
}
