// Package contract defines the NATS subjects of the services, and has the types of their
// messages, which are generated from api/bus/v1 (docs/design/services.md).
//
// A subject is a function that returns an Endpoint (request and reply) or a Topic
// (publish and subscribe). No other package writes subjects as strings. Package bus sends
// the messages.
//
// Invariants:
//   - accounts.go lists which service may use which subject; the NATS server enforces it.
//   - Any message may be lost. Those that must survive a crash wait in the outbox of the service that committed them.
//   - Handlers are idempotent; each subject describes why.
//   - All processes of a node run the same release (version.Protocol). Only the messages that are stored, such as
//     events and the inputs of tasks, must stay readable for later releases.
package contract

//go:generate go run ../../tools/busgen
