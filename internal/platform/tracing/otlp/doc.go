// Package otlp sends the spans of the process to a collector, as the standard variables OTEL_* say.
//
// Tracing never stops or delays a node. Wrong variables cause a warning. Spans wait in a bounded queue, and are dropped
// if the collector is too slow.
package otlp
