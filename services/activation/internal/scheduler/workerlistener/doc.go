// Package workerlistener admits the workers of other machines, and passes their messages to the bus
// (docs/design/storage.md).
//
// Package workerport has the protocol and the limits of each worker, and package enrollment their certificates. This
// package adds what the messages mean. It puts the name from a worker's certificate into each of its requests, so that
// no worker can speak for another, or claim its disks.
//
// Each replica of activation has a listener, and a worker may connect to any of them. They merge their lists of workers
// through the table enrollments: before and after each change, at a notification, and before they refuse a certificate
// that their CA has issued.
package workerlistener
