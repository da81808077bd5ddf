// Package bootstrap follows the documents of the network's bootstrap server, which provide
// beacons and active sets that the protocols could not make (spec 08 §12).
//
// Documents are in Postgres; the oracle and the builder of proposals read active sets from
// there. If the URL names a key, nothing of a document is used before its signature is verified
// (docs/design/consensus.md).
//
// A document has up to 800 MB, and is read as a stream (docs/design/scale.md). An unsigned beacon is used when it
// arrives. A document that fails or is slow hides no other, and a download ends only if it makes too little progress.
//
// A poll starts a job for the documents of each epoch, and one that fetches the ATXs which their active sets name. A
// slow job continues in the background, and a later poll collects its result.
//
// A network may have several servers with one key. The Updater asks all of them, and one is enough. Trust gets from
// them the old history that a new node must not learn from votes.
package bootstrap
