// Package p2p connects the node to the peers of a Spacemesh network: a libp2p host that
// implements gossip.Network (spec 08 §2–§5).
//
//	Listen ─► Host ── Run ──► gossip    topics of spec 08 §4, validated by Handlers.Validate
//	                     ├──► requests  streams of spec 08 §5, served by Handlers.Serve
//	                     └──► peers     bootnodes and DHT, until there are enough
//
// The pure parts of the protocol are in pkg/peer: parameters, framing, rates, files.
//
// Terms:
//   - The owner of a topic is the service that validates its messages.
//   - A lane has the messages of one topic and one peer that are in validation or wait for it. Its width is the number
//     of places, of which a message takes one, or more if it is large.
//   - An excess is a penalty point for exceeding a limit. A peer with too many is excluded for a minute.
//   - A peer is banned for lying, and blocked if the operator lists it in a file. The gater refuses both.
//   - Direct peers are configured by the operator, and are always kept connected.
//   - To punch a hole is to turn a relayed connection into a direct one through NATs.
//
// Invariants:
//   - Blocked peers have no connections, whoever dials.
//   - Peers of another network are refused in the handshake.
//   - What a peer sends is bounded before memory is allocated; every stream has a deadline.
//   - Each peer has its own share of request queues, rates, bandwidth, and of the messages in validation
//     and their memory (docs/design/consensus.md). A peer that reads a response too slowly loses it.
//   - Direct peers, and bootnodes while there are too few peers, are dialled every few seconds.
//   - Messages of the node itself are not validated here: their owner has done so.
//   - Run returns when no handler runs any more.
//
// Failure: a peer whose message is rejected, or whose request exceeds the limit, is
// disconnected. A handler that panics is an internal error, and never the peer's fault.
package p2p
