// Package inventory decides about the copies of PoST data that workers have found (ADR 0072): which one an identity
// uses, what is copied, computed or deleted, and what can be removed. It does no I/O and reads no clock. Activation
// acts on the result of Farm.Decide, and the gateway shows the result for the same rows.
//
// Invariants:
//   - An identity with a complete copy on an available disk has data. No other place can mark it as missing.
//   - A copy that was verified or has proved goes before one that was not, unless it is too small.
//   - A worker's word does not take an identity from the copy that proves for it, unless that is drained (ADR 0037).
//   - Labels are not computed if the same worker can copy them. Lost ones are computed only on an operator's request.
//   - No work deletes more bytes than an operator has confirmed for that copy.
//   - A copy is spare only if the used one has all its labels in other files, is verified, and stays.
package inventory
