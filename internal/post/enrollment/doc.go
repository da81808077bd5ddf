// Package enrollment gives each storage worker a certificate of its own (ADR 0093). It uses no network.
//
// The node has a Registry in its data directory, with an authority and a list of workers. An operator invites a name,
// and gets a Token. The new machine generates a key, and joins with that token. It stores the certificate that it gets
// as its Login, and renews it long before it expires. To revoke a worker is to remove it from the list.
//
// Invariants:
//   - A certificate is accepted only while the list has its key under its name. So a name has one key.
//   - A token admits one key. That key may repeat its join, because the reply may have been lost.
//   - A token also names the authority, so that the new machine gives its secret to no other server.
//   - The list stores no secret of a token, and nothing is in Postgres, whose loss must not lock out the workers.
package enrollment
