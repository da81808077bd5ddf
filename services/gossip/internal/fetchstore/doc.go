// Package fetchstore reads from Postgres what peers request (spec 08 §6): the rows of activation,
// consensus and state, with the bytes of objects as they were received.
//
// Invariants:
//   - It only reads.
//   - A query returns at most a piece of an object or of a list, so that slow peers occupy little memory,
//     and no connection to the database while they receive.
//   - A list has the rows that existed when it was requested. Nothing is cached.
package fetchstore
