package checkpointtest

import (
	"bytes"

	"github.com/smeshery/smeshery/pkg/checkpoint"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Read returns the whole content of a file. It handles duplicates as the caller of checkpoint.Read must.
func Read(file []byte, restore wire.LayerID) (*checkpoint.Batch, error) {
	all := new(checkpoint.Batch)
	first := make(map[wire.ATXID]*checkpoint.ATX)
	seen := make(map[any]bool)
	err := checkpoint.Read(bytes.NewReader(file), restore, func(b *checkpoint.Batch) error {
		for i := range b.ATXs {
			if a := &b.ATXs[i]; first[a.ID] == nil {
				first[a.ID] = a
				all.ATXs = append(all.ATXs, *a)
			} else if err := checkpoint.Repeated(first[a.ID], a); err != nil {
				return err
			}
		}
		for i := range b.Accounts {
			seen[b.Accounts[i].Address] = true
		}
		for i := range b.Marriages {
			seen[b.Marriages[i].Smesher] = true
		}
		all.Accounts = append(all.Accounts, b.Accounts...)
		all.Marriages = append(all.Marriages, b.Marriages...)
		if len(seen) != len(all.Accounts)+len(all.Marriages) {
			return checkpoint.ErrStore
		}
		return nil
	})
	return all, err
}
