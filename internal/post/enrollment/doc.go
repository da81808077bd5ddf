// Package enrollment gives each storage worker a certificate of its own (ADR 0093). It uses no network.
//
// The node has a Registry in its data directory, with a CA and a list of workers. An operator invites a name,
// and gets a Token. The new machine generates a key, and joins with that token. It stores the certificate that it gets
// as its Credentials, and renews them long before they expire. To revoke a worker is to remove its key from the list.
//
// The replicas of a node have CAs with one key, and merge their lists: the newer entry of each name wins.
//
// Invariants:
//   - A certificate is accepted only while the list has its key under its name. So a name has one key.
//   - A token admits one key. That key may repeat its join, because the reply may have been lost.
//   - A token also names the CA, so that the new machine gives its secret to no other server.
//   - The list stores no secret of a token. Each replica has all of it in a file, so a lost database locks out nobody.
package enrollment
