// Package identity is the controller of Identity: it imports the key and the options into the node,
// reports the status, and retires the identity before the resource goes.
//
// The node's view of an identity is a row of a node.Snapshot. Before the node accepts a key that it does not have, it
// returns a ticket. A person puts that ticket on the key's Secret, and so confirms that no other node signs with the
// key. The key transfer then brings the key with its records, which list what it has signed. A retirement ends the
// signing, and returns these records. A problem is an error that becomes the reason of a condition.
//
// Invariants:
//   - It confirms a key transfer only for a key that it has just generated (docs/design/signing.md).
//   - It shrinks data, or risks an epoch, only after a person has confirmed exactly that change.
//   - A key is in its Secret before the node gets it.
//   - Secrets have no owner, and are never deleted. A key's Secret is never changed.
//   - Secrets are in a namespace of their own, since RBAC cannot select them by label or prefix
//     (docs/design/kubernetes.md).
package identity
