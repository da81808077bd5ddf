package wire

import "github.com/smeshery/smeshery/pkg/codec"

// Limits of spec 01 §14 and §15.
const (
	MaxRawTx           = 4_096
	MaxResultMessage   = 1_024
	MaxResultAddresses = 10
	MaxAccountState    = 10_000
	MaxActiveSet       = 8_000_000
)

// RawTx is a transaction as it was sent, with its ID.
type RawTx struct {
	ID  TransactionID
	Raw []byte
}

// NewRawTx returns a raw transaction with its ID (spec 01 §14.1).
func NewRawTx(raw []byte) RawTx { return RawTx{ID: TransactionID(Sum(raw)), Raw: raw} }

// Serialize implements codec.Serializer (spec 01 §14.1).
func (t *RawTx) Serialize(c *codec.Coder) {
	c.Fixed(t.ID[:])
	c.Bytes(&t.Raw, MaxRawTx)
}

// LayerLimits bounds the layers in which a transaction may be applied.
type LayerLimits struct {
	Min uint32
	Max uint32
}

// Serialize implements codec.Serializer (spec 01 §14.1).
func (l *LayerLimits) Serialize(c *codec.Coder) {
	c.Compact32(&l.Min)
	c.Compact32(&l.Max)
}

// TxHeader is the result of parsing a transaction.
type TxHeader struct {
	Principal       Address
	TemplateAddress Address
	Method          uint8
	Nonce           uint64
	LayerLimits     LayerLimits
	MaxGas          uint64
	GasPrice        uint64
	MaxSpend        uint64
}

// Serialize implements codec.Serializer (spec 01 §14.1).
func (h *TxHeader) Serialize(c *codec.Coder) {
	c.Fixed(h.Principal[:])
	c.Fixed(h.TemplateAddress[:])
	c.Compact8(&h.Method)
	c.Compact64(&h.Nonce)
	h.LayerLimits.Serialize(c)
	c.Compact64(&h.MaxGas)
	c.Compact64(&h.GasPrice)
	c.Compact64(&h.MaxSpend)
}

// Fee returns the maximum fee in smidge, modulo 2^64.
func (h *TxHeader) Fee() uint64 { return h.MaxGas * h.GasPrice }

// Status of an applied transaction.
const (
	TxSuccess uint8 = iota
	TxFailure
)

// TransactionResult is the outcome of an applied transaction.
type TransactionResult struct {
	Status    uint8
	Message   string
	Gas       uint64
	Fee       uint64
	Block     BlockID
	Layer     LayerID
	Addresses []Address
}

// Serialize implements codec.Serializer (spec 01 §14.1).
func (r *TransactionResult) Serialize(c *codec.Coder) {
	c.Compact8(&r.Status)
	c.String(&r.Message, MaxResultMessage)
	c.Compact64(&r.Gas)
	c.Compact64(&r.Fee)
	c.Fixed(r.Block[:])
	r.Layer.Serialize(c)
	codec.FixedList(c, &r.Addresses, MaxResultAddresses)
}

// Reward is the amount, in smidge, that a coinbase received for one smesher in a layer.
type Reward struct {
	Layer       LayerID
	TotalReward uint64
	LayerReward uint64
	Coinbase    Address
	SmesherID   NodeID
}

// Serialize implements codec.Serializer (spec 01 §14.1).
func (r *Reward) Serialize(c *codec.Coder) {
	r.Layer.Serialize(c)
	c.Compact64(&r.TotalReward)
	c.Compact64(&r.LayerReward)
	c.Fixed(r.Coinbase[:])
	c.Fixed(r.SmesherID[:])
}

// Account is the version of an account after Layer.
type Account struct {
	Layer           LayerID
	Address         Address
	NextNonce       uint64
	Balance         uint64
	TemplateAddress *Address
	State           []byte
}

// Serialize implements codec.Serializer (spec 01 §14.1). The state root hashes this form.
func (a *Account) Serialize(c *codec.Coder) {
	a.Layer.Serialize(c)
	c.Fixed(a.Address[:])
	c.Compact64(&a.NextNonce)
	c.Compact64(&a.Balance)
	codec.OptionFixed(c, &a.TemplateAddress)
	c.Bytes(&a.State, MaxAccountState)
}

// EpochActiveSet is an active set as it is fetched.
type EpochActiveSet struct {
	Epoch EpochID
	Set   []ATXID
}

// Serialize implements codec.Serializer (spec 01 §15.1).
func (s *EpochActiveSet) Serialize(c *codec.Coder) {
	s.Epoch.Serialize(c)
	codec.FixedList(c, &s.Set, MaxActiveSet)
}

// Hash returns the hash of the set; the epoch is not part of it.
func (s *EpochActiveSet) Hash() Hash32 { return HashATXList(s.Set) }
