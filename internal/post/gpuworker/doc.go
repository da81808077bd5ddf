// Package gpuworker computes PoST labels on other machines (docs/design/storage.md).
//
// A Server has devices, and no disk or state. A Client uses all servers behind some names. Its Stream is a post.Engine
// that requests ranges ahead of its caller and returns them in order, so that servers of any speed work for one file.
//
// The stream's window has those ranges, as pieces. A client calls a server its worker. In a server, a turn is the right
// of one request to use a device.
//
// A connection has mutual TLS between workers that their node lists (package enrollment). It carries one range at a
// time:
//
//	server: hello     the number of its devices, once
//	client: request   a rank and the scrypt cost
//	server: waiting   every 5 s, while other requests use the devices
//	server: offer     a device is reserved, for so many labels
//	client: order     the range; it is empty if the client has none any more
//	server: labels    or failure, with a text
//
// A range is assigned only after an offer. So a client may wait for its turn for days, while a server that has a range
// has seconds. If a device fails or is slow, the server drops it, and another device computes its ranges in that time.
//
// A server tests its devices as soon as it has the node's scrypt cost. It is ready when each has passed.
//
// Invariants of the client, which trusts no server:
//   - Of each range it recomputes at least one label in 16,384, chosen at random after the range has arrived.
//   - It finds the VRF nonce in the received labels, and recomputes each candidate.
//   - A server that fails, stalls, trickles or returns a wrong label is dropped, and others get its ranges.
//   - A stream buffers about 256 MiB at most, and one server has no more than half of that assigned.
//
// n is the scrypt cost. To drop a server or a device is to leave it unused for a penalty time. To settle a piece is to
// store its labels, or with nil to make it missing again. A session is the connections of a stream to one server.
package gpuworker
