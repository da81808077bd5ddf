// Package workqueue is the interface between post-workers and activation's task queue (docs/design/storage.md).
//
// Each call of a Queue has the calling worker as an argument, and no request names its sender. The worker in the node's
// process calls Local directly. A worker on another machine calls the client of package workerport, whose server takes
// the worker from the TLS certificate and then calls the same Local.
package workqueue
