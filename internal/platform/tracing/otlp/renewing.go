package otlp

import (
	"context"
	"sync"

	sdk "go.opentelemetry.io/otel/sdk/trace"
)

// renewing replaces its exporter after a failure, because an exporter reads its certificates only once.
type renewing struct {
	mu      sync.Mutex
	current sdk.SpanExporter
	stopped bool
}

// ExportSpans implements sdk.SpanExporter.
func (r *renewing) ExportSpans(ctx context.Context, spans []sdk.ReadOnlySpan) error {
	r.mu.Lock()
	exporter := r.current
	r.mu.Unlock()
	err := exporter.ExportSpans(ctx, spans)
	if err != nil {
		r.renew(context.WithoutCancel(ctx)) // the failure may be a timeout
	}
	return err
}

func (r *renewing) renew(ctx context.Context) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.stopped {
		return
	}
	if next, err := newExporter(ctx); err == nil {
		_ = r.current.Shutdown(ctx) // it has no open request
		r.current = next
	}
}

// Shutdown implements sdk.SpanExporter.
func (r *renewing) Shutdown(ctx context.Context) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.stopped = true
	return r.current.Shutdown(ctx)
}
