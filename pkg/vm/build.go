package vm

import (
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Payload has the values that the sender chooses besides the method and its arguments.
// GasPrice is in smidge.
type Payload struct{ Nonce, GasPrice uint64 }

// SelfSpawn returns the unsigned transaction by which an account spawns itself (spec
// 07 §2.4).
func SelfSpawn(t Template, args codec.Serializer, p Payload) []byte {
	return Spawn(Principal(t, args), t, args, p)
}

// Spawn returns the unsigned transaction by which principal spawns the account with the
// template and arguments.
func Spawn(principal wire.Address, t Template, args codec.Serializer, p Payload) []byte {
	template := t.Address()
	raw := append(call(principal, MethodSpawn), template[:]...)
	return p.call(raw, args)
}

// Spend returns the unsigned transaction by which principal sends coins.
func Spend(principal wire.Address, args SpendArgs, p Payload) []byte {
	return p.call(call(principal, MethodSpend), &args)
}

// Drain returns the unsigned transaction by which a vesting account sends coins of
// its vault.
func Drain(principal wire.Address, args DrainArgs, p Payload) []byte {
	return p.call(call(principal, MethodDrain), &args)
}

// AppendKeyedSignature appends one part of a multisig's signature. Parts must be in
// ascending order of key. A wallet's signature is appended without this function.
func AppendKeyedSignature(raw []byte, key uint8, signature wire.EdSignature) []byte {
	return append(codec.AppendCompact(raw, uint64(key)), signature[:]...)
}

func call(principal wire.Address, method uint8) []byte {
	raw := codec.AppendCompact(make([]byte, 0, 256), 0)
	return codec.AppendCompact(append(raw, principal[:]...), uint64(method))
}

func (p Payload) call(raw []byte, args codec.Serializer) []byte {
	raw = codec.AppendCompact(codec.AppendCompact(raw, p.Nonce), p.GasPrice)
	return append(raw, codec.MustEncode(args)...)
}
