package vm

import (
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// SignedBytes returns the bytes that every signer of an unsigned transaction signs.
func SignedBytes(genesisID wire.Hash20, unsigned []byte) []byte {
	return append(genesisID[:], unsigned...)
}

// args returns the arguments of the contract's template.
func (k *contract) args() codec.Serializer {
	switch k.template {
	case Wallet:
		return &k.wallet
	case Vault:
		return &k.vault
	default:
		return &k.multisig
	}
}

// Gas is the gas that a template charges for a method (spec 07 §5.2): Base for any
// transaction, Load for reading the principal, Exec for the method.
type Gas struct{ Base, Load, Exec uint64 }

// GasOf returns the gas of a method (spec 07 §5.2) for an account that requires that
// many signatures of its keys; wallets and vaults ignore both numbers. For a method
// that the template does not have, it is NoGas.
func GasOf(t Template, method uint8, required, keys int) Gas {
	k := contract{template: t, multisig: MultisigArgs{Required: uint8(required)}}
	return Gas{Base: k.baseGas(method), Load: loadGas(t, keys), Exec: execGas(t, method, keys)}
}

// MainnetVault returns the vault for the vesting account of the given keys, with total
// in smidge and mainnet's schedule (spec 07 §10.3).
func MainnetVault(keys MultisigArgs, total uint64) VaultArgs {
	return VaultArgs{
		Owner:   Principal(Vesting, &keys),
		Total:   total,
		Initial: total / 4,
		Start:   VestingStart,
		End:     VestingEnd,
	}
}

// Args returns the method's arguments: WalletArgs, MultisigArgs, VaultArgs,
// SpendArgs or DrainArgs. It is overwritten by the next Parse.
func (tx *Transaction) Args() codec.Serializer {
	switch tx.Header.Method {
	case MethodSpawn:
		return tx.spawned.args()
	case MethodSpend:
		return &tx.spend
	default:
		return &tx.drain
	}
}

// Mainnet's vaults (spec 07 §10.3).
const (
	VestingStart    wire.LayerID = 105120
	VestingEnd      wire.LayerID = 420480
	TotalVaulted    uint64       = 150_000_000_000_000_000
	vestingPerLayer              = TotalVaulted / uint64(VestingEnd-VestingStart)
)

// NetworkVested returns the vested amount of all mainnet vaults at a layer, in smidge
// (spec 07 §7.5).
func NetworkVested(layer wire.LayerID) uint64 {
	switch {
	case layer < VestingStart:
		return 0
	case layer >= VestingEnd:
		return TotalVaulted
	}
	return uint64(layer-VestingStart) * vestingPerLayer
}

// NetworkVestedIn returns the amount that vests in one layer, in smidge.
func NetworkVestedIn(layer wire.LayerID) uint64 {
	if layer == 0 {
		return NetworkVested(0)
	}
	return NetworkVested(layer) - NetworkVested(layer-1)
}
