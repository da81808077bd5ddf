package vm

import (
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Parse decodes raw into tx, with the current state of its accounts (spec 07 §6.1). tx
// keeps raw. Errors are a RuleError, or ErrState for an invalid account. Nonce,
// balance and gas price are not checked.
func (m *Machine) Parse(tx *Transaction, raw []byte, accounts AccountReader) error {
	if err := tx.readHead(raw); err != nil {
		return err
	}
	principal, err := accounts.Account(tx.Header.Principal)
	if err != nil {
		return stateError(tx.Header.Principal, err)
	}
	return tx.readBody(&principal)
}

// stateError wraps an error of the reader in ErrState.
func stateError(address wire.Address, err error) error {
	return fmt.Errorf("%w: read %v: %w", ErrState, address, err)
}

// readHead decodes the part that does not need the principal's account.
func (tx *Transaction) readHead(raw []byte) error {
	if len(raw) > MaxTransaction {
		return violation(RuleSize, "over 1024 bytes")
	}
	var h head
	n, err := codec.DecodePrefix(raw, &h)
	if err != nil {
		return violation(RuleMalformed, err.Error())
	}
	if h.version != 0 {
		return violation(RuleMalformed, "unknown version")
	}
	tx.raw = raw
	tx.bodyEnd = n
	tx.SelfSpawn = false
	tx.Header = wire.TxHeader{Principal: h.principal, Method: h.method}
	return nil
}

// readBody decodes the part that needs the principal's account.
func (tx *Transaction) readBody(principal *wire.Account) error {
	isSpawned := principal.TemplateAddress != nil
	if isSpawned {
		if err := tx.signer.load(principal); err != nil {
			return err
		}
	}
	if err := tx.chooseTemplates(isSpawned); err != nil {
		return err
	}
	n, err := codec.DecodePrefix(tx.raw[tx.bodyEnd:], (*body)(tx))
	if err != nil {
		return violation(RuleMalformed, err.Error())
	}
	tx.bodyEnd += n
	if tx.Header.Method == MethodSpawn {
		if err := tx.checkSpawn(isSpawned); err != nil {
			return err
		}
	}
	tx.price()
	return nil
}

// chooseTemplates determines the templates for the payload and the arguments.
func (tx *Transaction) chooseTemplates(isSpawned bool) error {
	tx.template = tx.signer.template
	if tx.Header.Method == MethodSpawn {
		if err := tx.readTemplate(); err != nil {
			return err
		}
	} else if !isSpawned {
		return violation(RuleNotSpawned, "")
	}
	payload := tx.template
	if isSpawned {
		payload = tx.signer.template
	}
	tx.payload = payload != Vault
	tx.Header.TemplateAddress = tx.template.Address()
	if !tx.template.has(tx.Header.Method) {
		return violation(RuleMalformed, "unknown method")
	}
	return nil
}

// readTemplate reads the template of a spawn.
func (tx *Transaction) readTemplate() error {
	rest := tx.raw[tx.bodyEnd:]
	if len(rest) < len(wire.Address{}) {
		return violation(RuleMalformed, codec.ErrEOF.Error())
	}
	t, ok := TemplateAt(wire.Address(rest[:len(wire.Address{})]))
	if !ok {
		return violation(RuleMalformed, "unknown template")
	}
	tx.template = t
	tx.spawned.template = t
	tx.bodyEnd += len(wire.Address{})
	return nil
}

// checkSpawn determines whether a spawn is a self-spawn. Then the signer is created
// from the arguments, even if the principal is already spawned.
func (tx *Transaction) checkSpawn(isSpawned bool) error {
	tx.SelfSpawn = tx.target() == tx.Header.Principal
	if !tx.SelfSpawn && !isSpawned {
		return violation(RuleNotSpawned, "")
	}
	if err := tx.spawned.validate(); err != nil {
		return err
	}
	if tx.SelfSpawn {
		tx.signer = tx.spawned
	}
	return nil
}

// target returns the address for a spawn's arguments.
func (tx *Transaction) target() wire.Address {
	return principalOf(codec.MustEncode(&tx.spawned), tx.Header.TemplateAddress)
}

// price computes gas and spending (spec 07 §5.3).
func (tx *Transaction) price() {
	method := tx.Header.Method
	tx.Base = tx.signer.baseGas(method)
	tx.Intrinsic = tx.Base + DataGas(len(tx.raw))
	switch {
	case tx.SelfSpawn:
		tx.Fixed = tx.spawned.execGas(MethodSpawn)
	case method == MethodSpawn:
		tx.Fixed = tx.signer.loadGas() + tx.spawned.execGas(MethodSpawn)
	default:
		tx.Fixed = tx.signer.loadGas() + tx.signer.execGas(method)
	}
	tx.Header.MaxGas = tx.Intrinsic + tx.Fixed
	if method == MethodSpend && tx.template != Vault {
		tx.Header.MaxSpend = tx.spend.Amount
	}
}

// IsInternal reports whether an error of Parse is internal, so that it does not count against the
// sender.
func IsInternal(err error) bool { return errors.Is(err, ErrState) }
