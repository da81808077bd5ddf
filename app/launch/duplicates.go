package launch

import (
	"fmt"
	"hash/maphash"
	"slices"

	"github.com/smeshery/smeshery/pkg/checkpoint"
	"github.com/smeshery/smeshery/pkg/wire"
)

// duplicates finds the objects that occur twice in a checkpoint, for which nodes refuse it (spec 07 §11.2).
type duplicates struct {
	accounts map[wire.Address]bool
	married  map[wire.NodeID]bool
	// atxs has short hashes of the ids, because a large network has tens of millions.
	atxs []uint64
	seed maphash.Seed
}

func newDuplicates() *duplicates {
	return &duplicates{
		accounts: make(map[wire.Address]bool), married: make(map[wire.NodeID]bool), seed: maphash.MakeSeed(),
	}
}

func (d *duplicates) hash(id wire.ATXID) uint64 { return maphash.Bytes(d.seed, id[:]) }

// add checks the accounts and marriages of a batch, and records its ATXs.
func (d *duplicates) add(b *checkpoint.Batch) error {
	for i := range b.ATXs {
		d.atxs = append(d.atxs, d.hash(b.ATXs[i].ID))
	}
	for _, a := range b.Accounts {
		if d.accounts[a.Address] {
			return fmt.Errorf("%w: account %x", checkpoint.ErrStore, a.Address[:])
		}
		d.accounts[a.Address] = true
	}
	for i := range b.Marriages {
		id := b.Marriages[i].Smesher
		if d.married[id] {
			return fmt.Errorf("%w: married identity %v", checkpoint.ErrStore, id)
		}
		d.married[id] = true
	}
	return nil
}

// checkATXs reads the checkpoint again if two ids have the same hash.
func (d *duplicates) checkATXs(read func(func(*checkpoint.Batch) error) error) error {
	suspects := make(map[uint64]bool)
	first := make(map[wire.ATXID]*checkpoint.ATX)
	slices.Sort(d.atxs)
	for i := 1; i < len(d.atxs); i++ {
		if d.atxs[i] == d.atxs[i-1] {
			suspects[d.atxs[i]] = true
		}
	}
	if len(suspects) == 0 {
		return nil
	}
	return read(func(b *checkpoint.Batch) error {
		for i := range b.ATXs {
			if a := &b.ATXs[i]; first[a.ID] != nil {
				if err := checkpoint.Repeated(first[a.ID], a); err != nil {
					return err
				}
			} else if suspects[d.hash(a.ID)] {
				first[a.ID] = new(*a)
			}
		}
		return nil
	})
}
