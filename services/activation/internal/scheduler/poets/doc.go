// Package poets is the client side of PoET servers (spec 03 §14–15, spec 04 §5.4,
// §5.8–5.9): one Server for each, which all identities share.
//
// Replies for one identity serve the others: a server's description and parameters are
// cached, and a round's proof is downloaded, validated and stored once, with one
// membership tree that proves every identity's challenge. No lock is held during a
// request; concurrent callers wait for its response.
//
// The members of a round are the challenges that it proves. There are millions, so they are kept in a temporary file,
// in blocks, each of which is a subtree of the membership tree.
//
// An Attempt registers one identity. It authorizes itself with a certificate from the PoET's certifier, or with a
// proof of work. Each server belongs to a schedule, with which its description is compared.
//
// Servers are not trusted (docs/design/consensus.md). Each has its own connections, slots for requests and cache of
// rounds, an equal part of the cores for proofs of work, and one row for each identity's certificate.
// What a server returns is validated before it is used or stored.
//
// A statement is the root of a membership tree. The key of a member has the first bits of its challenge, followed by
// its index. A search is a proof of work in progress, and a step tries a few of its nonces.
package poets
