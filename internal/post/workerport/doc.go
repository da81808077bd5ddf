// Package workerport connects workers on other machines to a node's --worker-listener (docs/design/storage.md).
//
// The protocol is HTTP/2 over mutual TLS, and protocol.go lists its paths. A Member obtains the worker's certificate
// and keeps it current. A Client implements workqueue.Queue by calling the Server, which takes the worker's name and
// role from the certificate, and passes the call to the node's queue.
//
// Invariants:
//   - Each request is authenticated, so a revocation takes effect at once.
//   - Each worker has its own limits for connections and for the rate and size of its requests, so it can neither
//     exhaust the node's memory nor crowd out other workers. Unknown clients give way to workers.
//   - A client needs one connection, however many of its calls are waiting.
//   - A replica that cannot serve its workers closes their connections, so that they try another replica.
//   - A worker of another release is refused on every path.
package workerport
