// Package sharding distributes identities over the processes that have their keys.
//
// Every process has a row that expires with the heartbeat of its leases. Of the live processes that have
// an identity's key, the one with the highest hash over both should hold it (rendezvous
// hashing). So all processes compute the same shards without messages, and when one joins
// or leaves, only its own shard moves. An identity cannot sign while it moves, so a new process
// waits for the next moment for a graceful shutdown (docs/design/services.md), except with identities that no earlier
// one has.
//
// A process that cannot work leaves its identities to those that can. It keeps them if there is none: without NATS
// they still register with PoETs, and a slow disk is better than none. A process whose identities make
// no progress, for whatever reason, counts as one that cannot work if another process does better (Stall).
//
// A shard decides only which leases a process tries to acquire or resigns. Only the holder
// of the lease may sign, so temporary disagreement about shards is harmless.
//
// A member's rank says whether it is working, waiting after it has joined, or unable to work. The best rank wins, and
// the hash (weight) decides among equal ranks.
package sharding
