// Package vm implements accounts and transactions: it parses transactions, verifies
// their signatures, applies the transactions and rewards of a layer to accounts and
// computes the layer's state root (spec 07 §1–§8, §10).
//
// A Machine is immutable and holds a network's parameters. Parse and Verify process one
// transaction; Apply executes a layer with an AccountReader and returns Effects, which
// the caller persists in one database transaction: account versions, results, rewards,
// state root, in any order.
//
// Invariants:
//   - Arithmetic on balances, gas, fees and nonces wraps at 2^64, except where there is
//     a check; this is consensus.
//   - The result of Apply depends only on its input and the accounts. After an error
//     nothing may be persisted.
//   - The template and arguments of an account never change, so the signature of a
//     transaction stays valid. It may be verified in advance, in batches and in
//     parallel, which Tx.Verified reports to Apply.
//   - Transactions are never re-encoded: id and signature cover the received bytes.
//     Only arguments are re-encoded, to compute addresses.
//
// Errors of a transaction are a RuleError. A read error or an invalid stored account is
// ErrState, which aborts a layer.
//
// The principal is the account that signs a transaction and pays its fee. A template is the kind of an account: wallet,
// multisig, vesting or vault. A spawn gives an account its template. An ineffective transaction is skipped, and pays no
// fee.
package vm
