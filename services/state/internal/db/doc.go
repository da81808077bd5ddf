// Package db has the queries of the state service.
//
// Functions that end in Tx join the caller's transaction; the others read from the given
// Querier. SQL lies in sql/ and migrations/.
//
// Unsigned 64-bit values are bigint columns of the same bits. Rows that are written by
// the ten thousand (account versions, results, transactions of blocks) use binary COPY.
//
// Terms:
//   - A layer's marker is its row in the table layers, which says that it is applied. The tip is the highest one.
//   - A transaction has a header once it is verified. It is pending while it has a header and no result.
//   - The lists are tables for the API's paged queries. A layer is listed once they include it.
package db
