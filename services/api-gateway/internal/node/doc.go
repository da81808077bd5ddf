// Package node has the queries that all API services share: the node's status, projected
// accounts, the contents of transactions, and addresses.
//
// Rows are read from Postgres; the state of other services in memory is requested over
// the bus.
//
// Package budget lets only a few API calls compute at a time; such a call has a turn. A call that waits for another
// service gives up its turn with budget.Pause, and the returned function waits for a new one.
//
// An account's projection is its nonce and balance after its transactions in the mempool.
package node
