package tracing

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"
)

// Header is the header of HTTP and NATS that has the result of Traceparent.
const Header = "traceparent"

// maxParentAge bounds the size of a trace, because a stream of the API may run statements for months.
const maxParentAge = time.Minute

// provider is not OpenTelemetry's global one, with which libp2p would trace each step of its DHT.
var provider atomic.Pointer[trace.TracerProvider]

// SetProvider turns tracing on for the whole process, until unset is called.
func SetProvider(p trace.TracerProvider) (unset func()) {
	provider.Store(&p)
	return func() { provider.CompareAndSwap(&p, nil) }
}

// Provider returns nil while tracing is off.
func Provider() trace.TracerProvider {
	if p := provider.Load(); p != nil {
		return *p
	}
	return nil
}

// Span is an operation in a trace. The zero value does nothing.
type Span struct{ span trace.Span }

// Start starts a span below the span of ctx, or else a new trace.
func Start(ctx context.Context, kind trace.SpanKind, name string, attributes ...attribute.KeyValue) Span {
	p := Provider()
	if p == nil {
		return Span{}
	}
	// The clone keeps the caller's slice off the heap while tracing is off.
	options := []trace.SpanStartOption{trace.WithSpanKind(kind), trace.WithAttributes(slices.Clone(attributes)...)}
	if !InTrace(ctx) {
		options = append(options, trace.WithNewRoot())
	}
	_, span := p.Tracer("github.com/smeshery/smeshery").Start(ctx, name, options...)
	return Span{span}
}

// Continue starts a span for work that another process has asked for, if that process has named a trace.
func Continue(traceparent, name string) Span {
	sender := WithTraceparent(context.Background(), traceparent)
	if !InTrace(sender) {
		return Span{}
	}
	return Start(sender, trace.SpanKindConsumer, name)
}

// InTrace reports whether ctx has a span that accepts children.
func InTrace(ctx context.Context) bool {
	if Provider() == nil {
		return false
	}
	span := trace.SpanFromContext(ctx)
	if recorded, ok := span.(interface{ StartTime() time.Time }); ok {
		return time.Since(recorded.StartTime()) < maxParentAge
	}
	return span.SpanContext().IsValid()
}

// Attach returns a context whose operations are children of the span.
func (s Span) Attach(ctx context.Context) context.Context {
	if s.span == nil {
		return ctx
	}
	return trace.ContextWithSpan(ctx, s.span)
}

// End ends the span. errorCode is empty after a success.
func (s Span) End(errorCode string) {
	if s.span == nil {
		return
	}
	if errorCode != "" {
		s.span.SetAttributes(attribute.String("error.type", errorCode))
		s.span.SetStatus(codes.Error, "")
	}
	s.span.End()
}

// EndWith is End for an error without a code. Its text may have data, so the span does not get it.
func (s Span) EndWith(err error) {
	if err != nil {
		s.End("failed")
		return
	}
	s.End("")
}

// Batch selects the parent for work that several requests share: the first span that is sampled.
type Batch struct{ Parent Span }

// Add adds the span of a request. Unless it becomes the parent, it gets a link to the parent.
func (b *Batch) Add(s Span) {
	if s.span == nil {
		return
	}
	parent := b.Parent.span
	if parent == nil || !parent.IsRecording() {
		b.Parent = s
		return
	}
	s.span.AddLink(trace.Link{SpanContext: parent.SpanContext()})
}

// Traceparent names the span of ctx for another process. It is empty outside of a trace.
func Traceparent(ctx context.Context) string {
	if !InTrace(ctx) {
		return ""
	}
	carrier := propagation.MapCarrier{}
	propagation.TraceContext{}.Inject(ctx, carrier)
	return carrier[Header]
}

// WithTraceparent returns a context that continues the trace of another process. It ignores a malformed value.
func WithTraceparent(ctx context.Context, traceparent string) context.Context {
	if traceparent == "" {
		return ctx
	}
	return propagation.TraceContext{}.Extract(ctx, propagation.MapCarrier{Header: traceparent})
}

// WithUntrustedTraceparent is WithTraceparent for a sender that may lie. It continues only a sampled trace, and only if
// allow agrees. Otherwise the local sampler decides, so the sender can neither hide nor fill the collector.
func WithUntrustedTraceparent(ctx context.Context, traceparent string, allow func() bool) context.Context {
	continued := WithTraceparent(ctx, traceparent)
	if trace.SpanContextFromContext(continued).IsSampled() && allow() {
		return continued
	}
	return ctx
}
