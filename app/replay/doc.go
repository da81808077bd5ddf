// Package replay submits the objects of another node to this node's services, by the subjects
// that gossip and sync use, and compares the results with the results of the other node.
//
// The source is the history of the other node ("there"), and the target is this node ("here"). A feed submits the rows
// of one kind, a table says how they are compared, and a tally counts them.
//
// Order. PoET proofs come first. Then, for each layer after genesis: ATXs whose target epoch
// has begun (in the order in which they were received), malfeasance proofs that were received
// by then, active sets of the epoch, transactions that the layer applied, its ballots, its
// blocks, hare's output with certificate and weak coin; then the layer is processed. The clock
// is set to the middle of the layer. Transactions that were never applied come last.
//
// Objects are submitted concurrently, so that services validate and store them in batches.
// Missing dependencies are read from the source and submitted first, each once per replay. An
// object that is rejected, or whose dependencies are not available, is reported once with the
// reason.
//
// Nodes prune the active sets of old epochs (spec 06 §14). Ballots that refer to such a set are
// validated as by a node that syncs now, which does not need it. If a certificate's committee
// depends on it, only the certificate's block is used.
//
// A source that ends in the middle of a layer has ballots of it. They are tallied last, since
// the other node had tallied them, too.
//
// Layers are compared once the tortoise has verified them. Both sides are read in the same
// order, so that memory does not grow with the source. The last compared layer is the last one
// with an aggregated hash in the source.
//
// Failure handling: everything that a service acknowledged is in Postgres, so a replay that
// was killed skips it, and resumes after the last processed layer. Requests are retried while a
// service or the database is unavailable, which is reported to the user. Only validation
// results count as differences; internal errors end the replay.
//
// Of the layers of a run, last is the last one to process, and settled is the last one to compare. processed and
// verified are the progress of the target. A follower compares the rows of one kind, range by range. An excuse decides
// that a difference does not count. The depth counts the levels of dependencies, from 0.
package replay
