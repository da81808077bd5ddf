package storage

import (
	"context"
	"regexp"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// retainedCosts is how many proofs of an identity are stored: more than a year of mainnet. It is a count and not a
// time, so the last proofs are there however long an epoch is.
const retainedCosts = 32

// Limits for the claims of workers. No machine reaches them, and sums of such values do not overflow.
const (
	maxReadRate = 1e12
	maxScanRate = 1e12
	maxHashRate = 1e5
	maxCores    = 4096
)

// release matches a version that Postgres can store and a terminal can print.
var release = regexp.MustCompile(`^v[0-9A-Za-z.-]+$`)

// recordCost adds a proof or a rehearsal to the identity's history, unless the worker has measured nothing.
func (c *completion) recordCost(ctx context.Context, cost *contract.ProofCost) error {
	if cost.ReadRate == 0 {
		return nil
	}
	return store.Exec(ctx, c.tx, statement("record_cost"), pgx.StrictNamedArgs{
		"node_id":          c.task.Node,
		"disk":             c.task.Location.Disk,
		"retained":         retainedCosts,
		"bytes":            cost.Bytes,
		"nonces":           cost.Nonces,
		"passes":           cost.Passes,
		"solving":          cost.Solving,
		"reading":          cost.Reading,
		"read_rate":        cost.ReadRate,
		"hash_rate":        cost.HashRate,
		"scan_rate":        cost.ScanRate,
		"remote_hash_rate": cost.RemoteHashRate,
		"cores":            cost.Cores,
		"version":          cost.Version,
	})
}

// plausibleRates limits what a worker claims about its machine to what is possible.
func plausibleRates(claimed *contract.ProofCost) *contract.ProofCost {
	return &contract.ProofCost{
		Nonces:   min(claimed.Nonces, post.NumNonces),
		Cores:    min(max(claimed.Cores, 1), maxCores),
		ReadRate: min(claimed.ReadRate, maxReadRate),
		ScanRate: min(max(claimed.ScanRate, 1), maxScanRate),
		HashRate: min(claimed.HashRate, maxHashRate),
		Version:  release.FindString(claimed.Version),
	}
}

// plausibleProofCost limits what a worker claims about a proof. A valid proof is never refused for such a claim.
func (ctl *Controller) plausibleProofCost(claimed *contract.ProofCost, units uint32) *contract.ProofCost {
	cost := plausibleRates(claimed)
	cost.RemoteHashRate = min(claimed.RemoteHashRate, maxHashRate*maxCores)
	cost.Passes = min(max(claimed.Passes, 1), post.MaxNonceGroup+1)

	bytesOfAllPasses := float64(cost.Passes) * float64(units) * float64(ctl.unitBytes())
	cost.Bytes = min(claimed.Bytes, uint64(min(bytesOfAllPasses, tasks.MaxProgress)))

	epoch := uint64(ctl.cfg.Epoch.Milliseconds())
	cost.Solving = min(claimed.Solving, epoch)
	cost.Reading = min(claimed.Reading, epoch)
	return cost
}
