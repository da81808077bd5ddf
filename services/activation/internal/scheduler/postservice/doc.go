// Package postservice lets post-services on other machines prove for identities: they
// connect to the node, which then sends requests (spec 04 §6, spec 09 §6.4).
//
//	post-service ── Register ──► metadata? ──► registered under its node ID
//	                 ◄── gen_proof(challenge), again every 2 s until there is a proof
//
// A connection takes the identity's PostProve tasks from the queue (package tasks), like
// a worker with that identity's disk. So the activation that holds an identity need not
// be the one that its post-service is connected to. If the node has the data on a disk, too, the post-service does
// not own the task: it races the post-worker, and the first proof wins.
//
// Invariants:
//   - An identity has one connection, over all activations. Another one is refused while
//     the first responds, and accepted as soon as that is dead.
//   - Anybody may connect for an identity. So one that never proved prevents neither data
//     on disks nor the next connection from proving (Config.UnprovenTimeout).
//   - Identities whose key no running activation has are refused and reported; go-spacemesh
//     accepts them silently (spec 04 §6.2).
//   - On a connection one request has one response; they never overlap. The response to an
//     abandoned request is read and dropped.
//   - A result is stored only after verifying its proof, identity, challenge and VRF nonce.
//
// The plain listener is for this machine and trusted networks; the other one requires
// client certificates. Neither restricts which identities a client may register.
//
// A client is one connection, and its registration is its row in the queue. The holder is this process's name as a
// worker of the queue. A connection is unidentified until it has sent its metadata, and unknown if no activation has
// the key of its identity.
package postservice
