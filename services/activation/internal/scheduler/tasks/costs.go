package tasks

import (
	"context"
	"regexp"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/farm/outlook"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/post"
)

const (
	// retainedCosts is how many proofs of an identity are stored: more than a year of mainnet. It is a count and no
	// time, so the last ones are there however long an epoch is.
	retainedCosts = 32
	// rehearsalTimeout ends a rehearsal whose worker does not return.
	rehearsalTimeout = 24 * time.Hour
)

// Limits for the claims of workers. No machine reaches them, and sums of such values do not overflow.
const (
	maxReadRate = 1e12
	maxScanRate = 1e12
	maxHashRate = 1e5
	maxCores    = 4096
)

// release matches a version that Postgres can store and a terminal can print.
var release = regexp.MustCompile(`^v[0-9A-Za-z.-]+$`)

// submitRehearsals submits one for each disk of a worker, and reports whether they were due. Like samples, they are
// submitted only for a worker that asks for them, which it does not during a gap.
func (q *Queue) submitRehearsals(ctx context.Context, worker string, disks []string) (due bool, err error) {
	all, err := store.Query[submission](ctx, q.db, statement("due_rehearsals"), worker, disks,
		outlook.RehearsalInterval(q.cfg.Epoch).Milliseconds()).
		Into(func(s *submission) []any { return []any{&s.node} }).All()
	for i := 0; err == nil && i < len(all); i++ {
		s := &all[i]
		s.kind = contract.PostRehearse
		s.timeout = rehearsalTimeout
		s.again = true
		_, err = s.store(ctx, q.db)
	}
	return err == nil && len(all) > 0, err
}

// recordCost adds the verified result of a proof or a rehearsal to the history, if it has a measurement.
func (q *Queue) recordCost(ctx context.Context, tx pgx.Tx, t *task, e *ending) error {
	if e.remote {
		return nil
	}
	var r contract.PostProveResult
	var result protobuf.Message = &r
	if t.kind == contract.PostRehearse {
		result = &r.Cost
	}
	if err := protobuf.Unmarshal(e.Result, result); err != nil || r.Cost.ReadRate == 0 {
		return err
	}
	c := q.bounded(r.Cost, t)
	return store.Exec(ctx, tx, statement("record_cost"), t.node, t.disk, retainedCosts-1, c.Bytes, c.Nonces, c.Passes,
		c.Solving, c.Reading, c.ReadRate, c.HashRate, c.ScanRate, c.RemoteHashRate, c.Cores, c.Version)
}

// bounded returns what is possible of a worker's claim. A valid proof is not refused for it.
func (q *Queue) bounded(c contract.ProofCost, t *task) contract.ProofCost {
	out := contract.ProofCost{
		Nonces: min(c.Nonces, post.NumNonces), Cores: min(max(c.Cores, 1), maxCores),
		ReadRate: min(c.ReadRate, maxReadRate), ScanRate: min(max(c.ScanRate, 1), maxScanRate),
		HashRate: min(c.HashRate, maxHashRate), Version: release.FindString(c.Version),
	}
	if t.kind == contract.PostProve {
		epoch := uint64(q.cfg.Epoch.Milliseconds())
		out.Passes = min(max(c.Passes, 1), post.MaxNonceGroup+1)
		out.Bytes = min(c.Bytes, uint64(min(float64(out.Passes)*float64(t.units)*float64(q.unitBytes()), maxProgress)))
		out.Solving = min(c.Solving, epoch)
		out.Reading = min(c.Reading, epoch)
		out.RemoteHashRate = min(c.RemoteHashRate, maxHashRate*maxCores)
	}
	return out
}
