// Package transfer carries stored labels from one storage worker to another, without passing the node
// (docs/design/storage.md).
//
// Both sides show the certificates with which they log in to the node. The node tells the Reader the addresses and the
// key of the Server, and tells the Server whether the key of a reader has a task for that copy. The protocol is
// HTTP/1.1 over mutual TLS:
//
//	GET /metadata?disk=&node=&dir=                          the metadata file
//	GET /labels?disk=&node=&dir=&file=&offset=&length=      a range of a label file
//	GET /condition                                          why the worker cannot report to its node
//
// A reply ends early at the first part that cannot be read. The Reader then asks again from there, and that request
// gets the reason as its status. So each error has an exact offset, and a broken connection loses one part at most.
//
// The node asks for the condition when a worker has stopped reporting (docs/design/services.md). That request needs no
// permission, because the worker could not get one.
//
// Invariants:
//   - Only the metadata and the label files of a copy that the node has permitted are served.
//   - A Reader tells a copy that lacks labels from one that cannot be reached. Only the first is a reason to compute.
//   - TLS protects the labels on their way. Whether the source is right is for the node's samples and proofs to find.
package transfer
