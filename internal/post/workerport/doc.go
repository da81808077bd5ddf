// Package workerport is the protocol of a node's --worker-listener: both its Server and a worker's Client.
//
// A worker has no access to the node's bus. It sends the requests of package contract as HTTP/2 over mutual TLS, and
// the Server hands each to the node together with the name in the worker's certificate (docs/design/storage.md). In
// each worker, a Member gets that certificate and keeps it current.
//
//	POST /join/ROLE         a token; the reply has the certificate for the client's key
//	POST /renew             a certificate request; the reply has the certificate for its key
//	GET  /trust             the current CA, and the keys of the worker's peers
//	GET  /settings          the network's settings
//	POST /requests/SUBJECT  a request or a notification for the bus; the reply is that of the bus
//	GET  /notifications     an endless reply with the notifications for workers
//
// Each path begins with /protocol/ and the client's version.Protocol. So the listener of another release, even of one
// that knows nothing of protocols, handles no request, and replies with the status 404.
//
// An error reply has a code of package bus in a header, and its text as the body.
//
// Invariants:
//   - Each request is authenticated anew, so a revocation takes effect at once.
//   - Each worker has limits of its own for connections, for the rate and the size of its requests, and for unread
//     notifications. So it can neither exhaust the node's memory, nor take the place of other workers.
//   - A client needs one connection, however many requests wait: it sends only a few of each subject at a time.
//   - A replica that cannot serve its workers ends their connections, so that they try another replica.
//   - The connections of unknown clients give way to those of workers.
package workerport
