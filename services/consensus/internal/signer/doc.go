// Package signer requests the signatures and VRF proofs of this node's identities from
// activation. It reads which replica holds the lease of which identity, and sends each
// holder one request for everything that a step needs.
//
// A call returns when all its holders have replied or have been replaced. So callers on the path of a layer make a
// call for each Holder: a frozen replica then delays only its own identities.
//
// Failure: an item whose holder does not reply in time, or has lost the lease, gets
// contract.SignUnknown or contract.SignNotHeld. Repeating the request with the same bytes
// is harmless. A refusal is final: other bytes were signed in that slot. No signature is requested outside the trust
// window of the leader's own lease.
package signer
