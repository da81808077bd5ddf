package activation

import (
	"context"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm"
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

func (c *Cost) columns() store.Columns {
	return store.Columns{
		"node_id": &c.Node, "disk": &c.Disk, "ended_at": &c.Ended, "cores": &c.Cores, "version": &c.Version,
		"bytes": &c.Bytes, "nonces": &c.Nonces, "passes": &c.Passes, "solving": &c.Solving, "reading": &c.Reading,
		"read_rate": &c.ReadRate, "hash_rate": &c.HashRate, "scan_rate": &c.ScanRate,
		"remote_hash_rate": &c.RemoteHashRate,
	}
}

// CostsOf reads the history of an identity's proofs, the newest first.
func CostsOf(ctx context.Context, q store.Querier, id wire.NodeID) ([]Cost, error) {
	return store.Query[Cost](ctx, q, statement("costs_of_identity")+statement("costs"), id).
		IntoNamed((*Cost).columns).All()
}

// Measurements reads the recent costs of disks, by their names in the queue. Without names it reads all disks.
func Measurements(ctx context.Context, q store.Querier, names ...string) (map[string]farm.Measured, error) {
	costs := statement("costs_of_disks") + statement("costs")
	query := store.Query[Cost](ctx, q, statement("all_measured_disks")+costs)
	if len(names) > 0 {
		query = store.Query[Cost](ctx, q, statement("measured_disks_by_name")+costs, names)
	}
	rows, err := query.IntoNamed((*Cost).columns).All()
	all := make(map[string]farm.Measured)
	for _, c := range rows {
		disk, ok := all[c.Disk]
		// The newest cost of a disk comes first.
		if !ok {
			disk.At = c.Ended
		}
		disk.Costs = append(disk.Costs, c.ProofCost)
		disk.Provers = append(disk.Provers, c.Node)
		all[c.Disk] = disk
	}
	return all, err
}
