package payout

import (
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/client/coins"
)

// The reasons for which a batch does not start, or stops. None of them loses a payment.
var (
	// ErrName is returned for a malformed name of a batch.
	ErrName = errors.New("a batch's name has 1 to 64 letters, digits, dots, dashes or underscores")
	// ErrAmount is returned for an amount that is malformed or ambiguous.
	ErrAmount = errors.New("invalid amount")
	// ErrLocked means that another process has the account's journal.
	ErrLocked = errors.New("another payout from this account is running")
	// ErrJournal means that the journal is damaged, or of a later release.
	ErrJournal = errors.New("the journal cannot be read")
	// ErrEdited means that the rows differ from payments that the batch has already signed.
	ErrEdited = errors.New("the rows have changed since the batch began")
	// ErrUnfinished means that another batch has begun, and must be run to its end first.
	ErrUnfinished = errors.New("another batch is unfinished")
	// ErrForeignPending means that another program has submitted transactions for the account.
	ErrForeignPending = errors.New(
		"the account has pending transactions that are not in the journal; try again when they are executed")
	// ErrFirstNonce means that Config.FirstNonce contradicts the account's history.
	ErrFirstNonce = errors.New("wrong first nonce")
	// ErrStalled means that no payment has advanced for Config.Timeout.
	ErrStalled = errors.New("stopped waiting")

	errTotal = errors.New("the total exceeds 2^64 smidge")
)

// UnexplainedError means that the account has used nonces that are not in the journal. Config.FirstNonce resolves it.
type UnexplainedError struct {
	// Transactions are those that the node knows.
	Transactions []coins.Executed
	// UnknownFrom and UnknownTo are a range of nonces, without its end, for which the node has no history.
	UnknownFrom, UnknownTo uint64
	// Next is the first nonce that the account has not used.
	Next uint64
}

func (e *UnexplainedError) Error() string {
	const text = "the account has used nonces that are not in the journal"
	if e.UnknownFrom < e.UnknownTo {
		return fmt.Sprintf("%s, and the node has no history of the nonces %d to %d", text, e.UnknownFrom, e.UnknownTo-1)
	}
	return text
}
