// Package records defines the JSON document with which an identity moves to a node, from every source
// (docs/design/signing.md): what it signed, and its progress to the next ATX. That node publishes the same ATX byte by
// byte.
//
//	{
//	  "version": 3,
//	  "network": "<genesis id, 20 bytes in hex>",
//	  "identity": "<node id in hex>",
//	  "exported": "2026-01-02T03:04:05Z",
//	  "signed": [{"kind": "ballot", "major": 12, "minor": 0, "hash": "<blake3 in hex>"}, …],
//	  "closed": [{"kind": "hare", "through": 9}, …],
//	  "last_atx": {"id": "<hex>", "publish_epoch": 8},
//	  "progress": {"challenge": {…}, "registrations": […], "nipost": {…}, …},
//	  "tags": "2026-01-01T00:00:00Z customer=acme\n…"
//	}
//
// An import may have a chain, too: the ATXs that identities build on, which are validated
// before identity workers start.
//
// The importing node builds no ATX until it has the last one that the identity published.
// Progress is ignored where the identity has some already.
//
// Of each kind only the highest slots matter, so a document does not grow with time.
//
// Kinds are the names of pkg/signing; major and minor are epoch or layer, and round. The
// document does not contain the key.
//
// A slot is one occasion to sign, and a mark is a signed slot with its hash. In a closed slot the identity signs
// nothing.
package records
