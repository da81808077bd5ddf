// Package gossip is the service that connects the node to the network.
//
//	owner of the topic  ── requests ─► gossip ─► Network
//	owner of the topic  ◄─ requests ── gossip ◄─ Network
//
// Services validate and store local messages before they publish them. Gossip sends these only to
// peers, and never back to the service.
//
// The owner of a topic is the service that validates and stores its messages. All replicas of gossip serve peers. One
// of them, the leader, also runs the syncer, which fetches what the node has missed. The others are standbys.
//
// Invariants:
//   - Gossip stores no message. Its reply says which ones the network has taken, and the owner sends the others again.
//   - Votes are useless after their round: those that the network has refused for VoteTTL are dropped.
//
// Failure: after a crash between publishing and replying, a message is published again. Peers
// drop the duplicate by its gossip id (spec 08 §4.1).
package gossip
