package activation

import (
	"context"
	"fmt"
	"strings"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// HeldIdentity is a local identity with the replica of activation that holds its lease, and signs for it.
type HeldIdentity struct {
	Node wire.NodeID
	// Replica is for contract.Sign and contract.ProveVRF.
	Replica string
}

// HeldIdentities reads all identities with a current lease, ascending.
func HeldIdentities(ctx context.Context, q store.Querier) ([]HeldIdentity, error) {
	leases, err := store.Query[struct{ Name, Holder string }](ctx, q, statement("holders")).All()
	out := make([]HeldIdentity, len(leases))
	for i, l := range leases {
		out[i].Replica, _, _ = strings.Cut(l.Holder, "/") // without the id of the process
		if err := out[i].Node.UnmarshalText([]byte(strings.TrimPrefix(l.Name, "identity/"))); err != nil {
			return nil, fmt.Errorf("lease %q: %w", l.Name, err)
		}
	}
	return out, err
}

// RecentATXs reads the ids of the ATXs that identities published in an epoch or later.
func RecentATXs(ctx context.Context, q store.Querier, ids []wire.NodeID, from wire.EpochID) ([]wire.ATXID, error) {
	return store.Query[wire.ATXID](ctx, q, statement("recent_atxs"), ids, from).All()
}
