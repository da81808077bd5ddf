// Package publisher passes the node's votes and proposals to gossip.
//
// They are useless after their layer, so they wait in memory and never for a disk. Publish returns at once. A
// goroutine then repeats the request until the network has the messages, which outlasts a failover or a restart of
// gossip. Gossip drops the votes that the network has refused for too long.
//
// The messages end with the leader's term. The next leader publishes the layer's stored proposals again.
package publisher
