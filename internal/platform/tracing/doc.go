// Package tracing follows a request across the services with OpenTelemetry (docs/design/services.md).
//
//	API call ── bus request ── its handler ─┬─ SQL statement
//	                                        ├─ task ── its worker ── request with the result
//	                                        └─ row of the outbox ── consumer of the stream
//
// A trace begins with a call of the API, or with a request on the bus. Statements, tasks and messages only continue a
// trace. Within a process the span travels in the context, and between processes as a W3C traceparent. So a service
// only has to pass its context on.
//
// The spans of this package have names and error codes, but no arguments, bodies or error texts.
//
// Tracing is off until package otlp has set a provider. That package and package listeners are separate, so that the
// users of the bus and the store link neither the SDK nor gRPC.
package tracing
