// Package witness shows the guard of activation what the network has of this node's identities, so that it notices
// another node with the same keys (docs/concepts/signing.md).
//
// Hare messages and proposals are shown as gossip delivers them, whether they are valid or not: a signature is enough.
// Ballots that arrive otherwise, or before their key, are found in the table.
//
// Peers may replay messages of local identities. So only the highest slot is verified and shown, and at most
// two messages wait for each identity and domain. A request that fails is repeated.
//
// The guard is the part of activation that records what each identity signs. A slot is where an identity may sign only
// one message, such as the layer of a ballot. A sighting has the signatures that were seen in one slot.
package witness
