package activation

import (
	"context"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Cost is a proof or a rehearsal in the history.
type Cost struct {
	contract.ProofCost
	// Disk is the name in the queue.
	Disk  string
	Node  wire.NodeID
	Ended time.Time
}

func (c *Cost) columns() []any {
	return []any{
		&c.Disk, &c.Ended, &c.Bytes, &c.Nonces, &c.Passes, &c.Solving, &c.Reading, &c.ReadRate, &c.HashRate,
		&c.ScanRate, &c.RemoteHashRate, &c.Cores, &c.Version, &c.Node,
	}
}

// CostsOf reads the history of an identity's proofs, the newest first.
func CostsOf(ctx context.Context, q store.Querier, id wire.NodeID) ([]Cost, error) {
	return store.Query[Cost](ctx, q, statement("costs_of_identity")+statement("costs"), id).Into((*Cost).columns).All()
}

// Measured is what is known of the speed of a disk.
type Measured struct {
	// Costs are its last rehearsals and proofs, the newest first. At is the time of that one.
	Costs []contract.ProofCost
	At    time.Time
	// Provers has the identity of each cost.
	Provers []wire.NodeID
}

// Measurements reads those of all disks, by their names in the queue.
func Measurements(ctx context.Context, q store.Querier) (map[string]Measured, error) {
	rows, err := store.Query[Cost](ctx, q, statement("costs_of_disks")+statement("costs")).Into((*Cost).columns).All()
	all := make(map[string]Measured)
	for _, c := range rows {
		m, ok := all[c.Disk]
		if !ok {
			m.At = c.Ended
		}
		m.Costs = append(m.Costs, c.ProofCost)
		m.Provers = append(m.Provers, c.Node)
		all[c.Disk] = m
	}
	return all, err
}
