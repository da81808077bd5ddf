// Package enrollment gives each worker a certificate that names one server and one role (docs/design/storage.md). It
// opens no connections.
//
// The node has a Registry in its data directory, with a certificate authority (CA) and a list of keys. To invite a
// Worker returns a Token. The worker generates a key, and joins with that token. It stores its certificate as its
// Credentials, and renews them when they are a month old. When the node has a new CA, it renews them with a new key.
//
// Storage workers and GPU workers connect to each other. Each has the keys of the other role in a file, as its Peers.
//
// The replicas of a node derive the same CA, and merge their lists: the newer version of each Entry wins.
//
// Invariants:
//   - A certificate is accepted only while the list has its key for its server and role.
//   - Only Admit ends a revocation. No key and no token from before the revocation works again.
//   - A token admits one key. That key may repeat its join, because the reply may have been lost.
//   - A token also names the CA, so that the new machine gives its secret to no other server.
//   - The list stores no secret of a token. Each replica has all of it in a file, so a lost database locks out nobody.
package enrollment
