package bus

import (
	"context"

	"github.com/nats-io/nats.go"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/trace"

	"github.com/smeshery/smeshery/internal/platform/tracing"
)

func (c *Conn) startSpan(ctx context.Context, kind trace.SpanKind, subject string) tracing.Span {
	return tracing.Start(ctx, kind, subject,
		attribute.String("messaging.system", "nats"),
		attribute.String("messaging.destination.name", subject),
		attribute.String("smeshery.service", c.service),
	)
}

// continueTrace starts a span for a received message, if its sender has named a trace.
func (c *Conn) continueTrace(kind trace.SpanKind, subject string, header nats.Header) tracing.Span {
	sender := tracing.WithTraceparent(context.Background(), firstHeader(header, tracing.Header))
	if !tracing.InTrace(sender) {
		return tracing.Span{}
	}
	return c.startSpan(sender, kind, subject)
}

func putTraceparent(m *nats.Msg, traceparent string) {
	if traceparent != "" {
		m.Header[tracing.Header] = []string{traceparent}
	}
}

// errorCode is empty for nil.
func errorCode(err error) string {
	if err == nil {
		return ""
	}
	return string(asError(err).Code)
}
