package executor

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/smeshery/smeshery/pkg/rewards"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Errors of spec 07 §9.1.
var (
	// ErrApplied means that the layer is already applied.
	ErrApplied = errors.New("layer applied")
	// ErrOrder means that an earlier layer is not applied yet.
	ErrOrder = errors.New("layer not in order")
)

// Missing is the error with the objects that a block needs and that are not stored.
type Missing struct {
	Txs  []wire.TransactionID
	ATXs []wire.ATXID
}

func (m *Missing) Error() string {
	return fmt.Sprintf("missing %d transactions and %d atxs", len(m.Txs), len(m.ATXs))
}

// StoredTx is a transaction in the database.
type StoredTx struct {
	// Raw is nil if the transaction is not stored.
	Raw []byte
	// Verified: a header is stored with it.
	Verified bool
	// Applied: an earlier layer has executed it.
	Applied bool
}

// Beneficiary has the recipient of an ATX's reward.
type Beneficiary struct {
	// Known is false if the ATX is not in the set of the epoch.
	Known    bool
	Smesher  wire.NodeID
	Coinbase wire.Address
}

// Reader provides the objects to which a block refers. Results have one value for each id.
type Reader interface {
	vm.AccountReader
	Transactions(ids []wire.TransactionID) ([]StoredTx, error)
	// Beneficiaries returns the recipients for ATXs that target the epoch.
	Beneficiaries(epoch wire.EpochID, ids []wire.ATXID) ([]Beneficiary, error)
}

// Executor executes layers of one network.
type Executor struct {
	machine        *vm.Machine
	layersPerEpoch uint32
}

// New returns an executor. layersPerEpoch must not be 0.
func New(machine *vm.Machine, layersPerEpoch uint32) *Executor {
	return &Executor{machine: machine, layersPerEpoch: layersPerEpoch}
}

// Order checks that layer follows last, the highest applied layer. The errors are
// ErrApplied and ErrOrder.
func Order(last, layer wire.LayerID) error {
	switch {
	case layer <= last:
		return fmt.Errorf("%w: %v, last is %v", ErrApplied, layer, last)
	case layer != last+1:
		return fmt.Errorf("%w: %v, last is %v", ErrOrder, layer, last)
	}
	return nil
}

// Prepare reads the input of a layer. It fails with *Missing if objects are not stored.
// Before Machine.Apply, the caller may verify signatures on several cores with
// Machine.Preverify.
func (x *Executor) Prepare(
	layer wire.LayerID, shares []wire.AnyReward, txs []wire.TransactionID, reader Reader,
) (vm.Input, error) {
	in := vm.Input{Layer: layer}
	var missing Missing
	if err := prepareTxs(&in, &missing, txs, reader); err != nil {
		return vm.Input{}, err
	}
	if err := x.prepareRewards(&in, &missing, shares, reader); err != nil {
		return vm.Input{}, err
	}
	if len(missing.Txs)+len(missing.ATXs) > 0 {
		return vm.Input{}, &missing
	}
	return in, nil
}

func prepareTxs(in *vm.Input, missing *Missing, ids []wire.TransactionID, reader Reader) error {
	if len(ids) == 0 {
		return nil
	}
	stored, err := reader.Transactions(ids)
	if err != nil {
		return fmt.Errorf("read transactions of layer %v: %w", in.Layer, err)
	}
	in.Txs = make([]vm.Tx, 0, len(ids))
	for i, id := range ids {
		switch tx := &stored[i]; {
		case tx.Raw == nil:
			missing.Txs = append(missing.Txs, id)
		case !tx.Applied:
			in.Txs = append(in.Txs, vm.Tx{ID: id, Raw: tx.Raw, Verified: tx.Verified})
		}
	}
	return nil
}

func (x *Executor) prepareRewards(in *vm.Input, missing *Missing, shares []wire.AnyReward, reader Reader) error {
	if len(shares) == 0 {
		return nil
	}
	ids := make([]wire.ATXID, len(shares))
	for i := range shares {
		ids[i] = shares[i].AtxID
	}
	beneficiaries, err := reader.Beneficiaries(in.Layer.Epoch(x.layersPerEpoch), ids)
	if err != nil {
		return fmt.Errorf("read atxs of layer %v: %w", in.Layer, err)
	}
	in.Rewards = make([]rewards.Share, 0, len(shares))
	for i, b := range beneficiaries {
		if !b.Known {
			missing.ATXs = append(missing.ATXs, ids[i])
			continue
		}
		weight := shares[i].Weight
		in.Rewards = append(in.Rewards, rewards.Share{
			Smesher: b.Smesher, Coinbase: b.Coinbase, Num: weight.Num, Denom: weight.Denom,
		})
	}
	slices.SortStableFunc(in.Rewards, func(a, b rewards.Share) int {
		return bytes.Compare(a.Coinbase[:], b.Coinbase[:])
	})
	return nil
}

// Execute applies a block, or an empty layer if block is nil (spec 07 §9.2). The caller has the block's id, and sets
// it with Effects.SetBlock. The errors come from Order, Prepare and Machine.Apply.
func (x *Executor) Execute(last, layer wire.LayerID, block *wire.Block, reader Reader) (vm.Effects, error) {
	if err := Order(last, layer); err != nil {
		return vm.Effects{}, err
	}
	if block == nil {
		return x.machine.Apply(vm.Input{Layer: layer}, reader)
	}
	in, err := x.Prepare(layer, block.Rewards, block.TxIDs, reader)
	if err != nil {
		return vm.Effects{}, err
	}
	return x.machine.Apply(in, reader)
}

// BlockOf returns the proposed block with only the executed transactions, including failed ones (spec 07 §9.3).
// It sets the block's id in the results.
func BlockOf(proposed wire.InnerBlock, effects *vm.Effects) wire.Block {
	proposed.TxIDs = effects.IDs()
	block := wire.Block{InnerBlock: proposed}
	effects.SetBlock(block.ID())
	return block
}
