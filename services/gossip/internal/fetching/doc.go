// Package fetching requests objects and lists from peers, and has the service that owns an object validate and
// store it (spec 08 §5.4, §6.4 to §7.3; docs/design/consensus.md).
//
//	Fetch ─► object ─► link of a peer ─► batches ─► copy ─► owner ─► outcome
//	           ▲                                              │
//	           └──────────── missing dependencies ────────────┘
//
// A need is a caller's wish for an object. The object's search asks peers until one delivers a valid copy. It prefers
// holders, the peers that have claimed to have the object. A link is the state of one connected peer, with a lane for
// the requests of each protocol. The owner is the service that validates a kind of object.
//
// Everything that is bounded belongs to the link of one peer: the open requests of each protocol, the received
// bytes, and the dependencies that its messages name. So a peer that is slow or lies uses up only its own share.
//
// A request is never abandoned because another peer is faster, unless it is for a large set: a server of go-spacemesh
// would still spend its turn on it. An object that takes longer than usual is requested from a second peer as well,
// and the first valid copy counts.
//
// A chain of dependencies may have any length: its lower part is fetched one object at a time (descent.go).
//
// A large active set is received into a file, and from one peer as long as that keeps a pace (sets.go,
// docs/design/scale.md). Transfers that are late give way to others, on the disk and on the node's connection
// (rivals.go).
//
// A peer is banned if it sends an invalid object that no honest peer can have accepted,
// if it repeatedly withholds what it has claimed to have or breaks
// the protocol, and if it fails to answer the same request three times while another peer answers.
//
// Further terms:
//   - A delivery is one peer's answer to a search: its copy of the object, or an error.
//   - A round of a search ends when no peer is left to ask. The next round asks those again whose requests failed.
//   - A set is an active set, and a transfer is one response that carries a set. Two transfers of one set are rivals.
//   - A fault is something that an honest peer rarely does. Several faults lead to a ban.
//   - A peer is suspect while a request that timed out is repeated to test it.
//   - A byteQuota counts the memory or disk that copies hold. A copy's bytes are pinned while it waits for
//     dependencies.
//
// Invariants:
//   - All callers that need an object share the work for it, which ends when the last one leaves, unless
//     a large set is arriving or the object is a ballot on which another depends.
//   - A peer that does not have an object is asked for it once.
//   - A peer has at most one open request of a protocol that go-spacemesh serves once a second.
//   - Received bytes count against maxMemory until their owner has validated them. A response above it is dropped
//     and requested again later. Its objects fail only if it cannot fit beside those that wait for dependencies.
//   - No object waits for the place of another, so that objects which depend on each other cannot block.
//   - A peer is blamed only for what it sent itself, and only one peer is blamed for the same object.
package fetching
