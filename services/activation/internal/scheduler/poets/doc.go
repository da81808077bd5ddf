// Package poets is the client side of PoET servers (spec 03 §14–15, spec 04 §5.4,
// §5.8–5.9): one Server for each, which all identities share.
//
// Replies for one identity serve the others: a server's description and parameters are
// cached, and a round's proof is downloaded, validated and stored once, with one
// membership tree that proves every identity's challenge. No lock is held during a
// request; concurrent callers wait for its response. Registrations run concurrently up to
// a limit, and proofs of work use only a part of the cores.
//
// Servers are not trusted. Package rest limits and parses their replies, proofs are
// validated before use, and a faulty server does not affect others.
package poets
