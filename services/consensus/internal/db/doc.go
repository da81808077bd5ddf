// Package db has consensus's tables: migrations, and all queries of the service behind the interface
// Tables.
//
// Terms:
//   - A digest has what the tortoise needs of some ballots of one layer, so that a start need not decode the ballots.
//   - An active set is stored in pieces, which are runs of ATX ids. Similar sets share most of them.
//   - A set that a peer has sent is unused, and may be evicted, until a stored ballot names it. Then it is retained.
//   - A declaration is the active set and the beacon that an ATX names in its reference, its first ballot of an epoch.
//   - An output is the block that hare has chosen for a layer.
//   - The fence fails a transaction once this process is no longer the leader.
package db
