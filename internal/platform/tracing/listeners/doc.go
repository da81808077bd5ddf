// Package listeners starts a span for each call of a gRPC or HTTP server.
//
// A call continues the trace of its client, unless that client is on the internet. An adversary could otherwise
// override the sampler, and fill the collector.
package listeners
