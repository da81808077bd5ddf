package mempool

import (
	"errors"

	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Source describes how a transaction was received.
type Source uint8

// Sources of spec 07 §14.
const (
	// Gossip: from another node.
	Gossip Source = iota
	// LocalGossip: published by this node and received from the gossip topic.
	LocalGossip
	// ForProposal: fetched because a proposal includes it.
	ForProposal
	// ForBlock: fetched because a block includes it.
	ForBlock
	// Client: submitted through the API.
	Client
)

// Message is a received transaction.
type Message struct {
	Source Source
	Raw    []byte
	// Expected is the requested id; zero disables the comparison.
	Expected wire.TransactionID
	// Received is the time of reception, in nanoseconds since 1970.
	Received int64
	// Stored is the state of the transaction in the database.
	Stored Stored
	// Verified: the signatures were already verified in a batch, with the same
	// accounts.
	Verified bool
	// Strict: the strict rules apply in the current epoch.
	Strict bool
}

// Outcome is the result of validating a message, and how to store it.
type Outcome struct {
	Action validation.Action
	// Err is the reason for an action other than Accept, or for an accepted duplicate.
	Err error
	// Tx is the transaction; its header is set only if Store is WithHeader.
	Tx Tx
	// Store is the form in which the transaction must be stored; Absent means not at
	// all.
	Store Stored
	// pooled: Pool.Receive must complete the validation.
	pooled bool
	// needsAdmission: it is gossip that must follow the rules for local clients (spec 10 §10).
	needsAdmission bool
}

// Check validates a message without the pool, so that messages can be checked
// concurrently; Pool.Receive completes the validation (spec 07 §14.1, §14.3). Errors
// are internal.
func Check(m *vm.Machine, msg Message, accounts vm.AccountReader) (Outcome, error) {
	if msg.Source == LocalGossip {
		return Outcome{Action: validation.Accept}, nil
	}
	id := wire.NewRawTx(msg.Raw).ID
	j := Outcome{Tx: Tx{ID: id, Received: msg.Received, Local: msg.Source == Client}}
	if msg.Source == ForBlock {
		return checkForBlock(m, msg, j, accounts)
	}
	if msg.Stored >= WithHeader {
		if msg.Source == ForProposal {
			return j.decide(validation.Accept, RuleDuplicate, nil), nil
		}
		return j.decide(validation.Ignore, RuleDuplicate, nil), nil
	}
	var tx vm.Transaction
	if err := m.Parse(&tx, msg.Raw, accounts); vm.IsInternal(err) {
		return Outcome{}, err
	} else if err != nil {
		return j.decide(validation.Ignore, RuleParse, err), nil
	}
	switch h := &tx.Header; {
	case isOther(msg, id):
		return j.decide(validation.Reject, RuleHash, nil), nil
	case h.LayerLimits != wire.LayerLimits{}:
		return j.decide(validation.Ignore, RuleLimits, nil), nil
	case h.Fee() == 0: // also if a price other than zero wraps
		return j.decide(validation.Ignore, RuleFee, nil), nil
	case j.Tx.Local && h.MaxGas > m.BlockGasLimit(): // it would hold up its account for ever
		return j.decide(validation.Ignore, RuleGas, nil), nil
	case !msg.Verified && !m.Verify(&tx):
		return j.decide(validation.Ignore, RuleSignature, nil), nil
	}
	j.Tx.Header = tx.Header
	j.Action = validation.Accept
	j.Store = WithHeader
	j.pooled = true
	j.needsAdmission = msg.Strict && msg.Source == Gossip
	return j, nil
}

// isOther reports whether msg is not the requested transaction.
func isOther(msg Message, id wire.TransactionID) bool {
	return msg.Expected != wire.TransactionID{} && msg.Expected != id
}

// checkForBlock accepts any bytes with the right hash: a block may include invalid
// transactions of any length.
func checkForBlock(m *vm.Machine, msg Message, j Outcome, accounts vm.AccountReader) (Outcome, error) {
	j.Action = validation.Accept
	if msg.Stored != Absent {
		return j, nil
	}
	if isOther(msg, j.Tx.ID) {
		return j.decide(validation.Reject, RuleHash, nil), nil
	}
	var tx vm.Transaction
	err := m.Parse(&tx, msg.Raw, accounts)
	if vm.IsInternal(err) {
		return Outcome{}, err
	}
	j.Store = Raw
	authentic := err == nil && (msg.Verified || m.Verify(&tx))
	if authentic {
		j.Store = WithHeader
		j.Tx.Header = tx.Header
	}
	return j, nil
}

func (j Outcome) decide(v validation.Action, rule Rule, cause error) Outcome {
	j.Action = v
	j.Err = &RuleError{Rule: rule, Cause: cause}
	return j
}

// Receive completes the validation with the pool's checks of nonce and balance, and
// adds the transaction. Errors are internal.
func (p *Pool) Receive(j Outcome, accounts vm.AccountReader) (Outcome, error) {
	if !j.pooled {
		return j, nil
	}
	err := p.admitGossip(&j, accounts)
	if err == nil {
		err = p.Add(j.Tx, accounts)
	}
	var rule *RuleError
	if errors.As(err, &rule) {
		j.Store = Absent
		return j.decide(validation.Ignore, rule.Rule, nil), nil
	}
	return j, err
}

// admitGossip returns a RuleError for gossip that needs admission, and would never be paid for. Add accepts any number
// of rivals for a nonce, and anything at all once the account's list is full.
func (p *Pool) admitGossip(j *Outcome, accounts vm.AccountReader) error {
	if !j.needsAdmission {
		return nil
	}
	a, err := p.account(j.Tx.Header.Principal, accounts)
	if err != nil {
		return err
	}
	if j.Tx.Header.Nonce < a.nonce {
		return violation(RuleNonce)
	}
	return a.queue.admit(&j.Tx, a.nonce, a.balance)
}

// Restore repeats Receive for a verified transaction that it has accepted, and that the snapshots of a reload may have
// missed. The transaction is stored, so no rule can refuse it any more. Errors are internal.
func (p *Pool) Restore(j Outcome, accounts vm.AccountReader) error {
	again, err := p.Receive(j, accounts)
	if err != nil || again.Store == WithHeader {
		return err
	}
	return p.enqueue(j.Tx, accounts)
}
