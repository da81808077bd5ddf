package store

import (
	"cmp"
	"context"
	"strings"

	"github.com/jackc/pgx/v5"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/trace"

	"github.com/smeshery/smeshery/internal/platform/tracing"
)

// spans adds a span for each statement that runs within a trace.
type spans struct{ service string }

// spanKey is the context key for the span of a statement.
type spanKey struct{}

func (s spans) start(ctx context.Context, name string) context.Context {
	if !tracing.InTrace(ctx) {
		return ctx
	}
	span := tracing.Start(ctx, trace.SpanKindClient, name,
		attribute.String("db.system.name", "postgresql"),
		attribute.String("smeshery.service", s.service),
	)
	return context.WithValue(ctx, spanKey{}, span)
}

func (spans) end(ctx context.Context, err error) {
	span, _ := ctx.Value(spanKey{}).(tracing.Span)
	if err == nil {
		span.End("")
		return
	}
	span.End(cmp.Or(Code(err), "no_result"))
}

// spanName returns the name of a statement, or else only its first word, because the rest may have a password.
func spanName(sql string) string {
	for word := range strings.FieldsSeq(strings.TrimPrefix(sql, namePrefix)) {
		return word
	}
	return ""
}

// TraceQueryStart implements pgx.QueryTracer.
func (s spans) TraceQueryStart(ctx context.Context, _ *pgx.Conn, data pgx.TraceQueryStartData) context.Context {
	return s.start(ctx, spanName(data.SQL))
}

// TraceQueryEnd implements pgx.QueryTracer.
func (s spans) TraceQueryEnd(ctx context.Context, _ *pgx.Conn, data pgx.TraceQueryEndData) {
	s.end(ctx, data.Err)
}

// TraceBatchStart implements pgx.BatchTracer.
func (s spans) TraceBatchStart(ctx context.Context, _ *pgx.Conn, _ pgx.TraceBatchStartData) context.Context {
	return s.start(ctx, "BATCH")
}

// TraceBatchQuery implements pgx.BatchTracer.
func (spans) TraceBatchQuery(context.Context, *pgx.Conn, pgx.TraceBatchQueryData) {}

// TraceBatchEnd implements pgx.BatchTracer.
func (s spans) TraceBatchEnd(ctx context.Context, _ *pgx.Conn, data pgx.TraceBatchEndData) {
	s.end(ctx, data.Err)
}

// TraceCopyFromStart implements pgx.CopyFromTracer.
func (s spans) TraceCopyFromStart(ctx context.Context, _ *pgx.Conn, data pgx.TraceCopyFromStartData) context.Context {
	return s.start(ctx, "COPY "+strings.Join(data.TableName, "."))
}

// TraceCopyFromEnd implements pgx.CopyFromTracer.
func (s spans) TraceCopyFromEnd(ctx context.Context, _ *pgx.Conn, data pgx.TraceCopyFromEndData) {
	s.end(ctx, data.Err)
}
