// Package workerlistener admits the workers of other machines to the task queue (docs/design/storage.md).
//
// Package workerport has the protocol and the limits of each worker, and package enrollment their certificates. This
// package invites and revokes workers, and carries problems, log levels and support bundles between them and the
// gateways.
//
// Each replica of activation has a listener, and a worker may connect to any of them. They merge their lists of workers
// through the table enrollments: before and after each change, at a notification, and before they refuse a certificate
// that their CA has issued.
package workerlistener
