// Package apigateway serves the APIs of the network's existing clients: gRPC
// spacemesh.v1, v2alpha1 and v2beta1, and JSON over HTTP (spec 09 §1–§10).
//
// It owns no tables. It reads the tables of the other services through internal/domain/read,
// requests their state in memory over the bus, and follows the stream of events for
// subscriptions.
//
//	internal/serve     listeners, limits, health, reflection, recovery
//	internal/budget    limits on the cost of all calls together
//	internal/jsongw    the HTTP form of the public services
//	internal/node      queries that all API services share: status, addresses, transactions
//	internal/v2        v2alpha1 and v2beta1, with the same handlers
//	internal/v1        v1
//	internal/monitor   the node's state and problems: smeshery.v1.NodeService
//	internal/actions   audited changes: smeshery.v1.ActionService
//	internal/console   the operator's web page
//	internal/live      subscriptions fed from the stream of events
//
// The hub passes events to the subscriptions of streams. The catalogue has all gRPC services, from which each listener
// selects some by name. A budget limits the CPU time and the memory of all calls of its listeners.
//
// Invariants:
//   - It changes state only by requests over the bus, so any number of gateways may run.
//   - The rows, bytes and goroutines of a request are limited.
package apigateway
