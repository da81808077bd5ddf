package tasks

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// trialInput has the challenge with which a larger copy shows that it exists.
var trialInput = protobuf.MustMarshal(&contract.PostProveInput{Challenge: sha256.Sum256([]byte("trial"))})

// revision is a transaction that changes the inventory or what is requested, with the decisions that follow.
type revision struct {
	pgx.Tx
	q        *Queue
	plans    []*inventory.Plan
	troubles []trouble
	// changed has the plans with another copy or another task.
	changed []*inventory.Plan
}

// revise runs a revision, and then notifies those whom it concerns.
func (q *Queue) revise(ctx context.Context, change func(*revision) error) ([]*inventory.Plan, error) {
	var r *revision
	err := store.RetryTx(ctx, q.db, func(tx pgx.Tx) error {
		r = &revision{Tx: tx, q: q}
		return change(r)
	})
	if err != nil {
		return nil, err
	}
	q.logTroubles(r.troubles)
	if len(r.troubles) > 0 && q.cfg.NotifyOutbox != nil {
		q.cfg.NotifyOutbox()
	}
	for _, p := range r.changed {
		if was := p.Observed.Location; p.Change != "" || was.Disk != "" && !was.Covers(p.Location) {
			q.log.Info("plan for PoST data changed", "smesher", p.Observed.Node, "place", p.Place, "dir", p.Dir,
				"change", p.Change)
		}
	}
	if len(r.changed) > 0 {
		q.notifyWaiters()
		for _, kind := range []contract.TaskKind{
			contract.PostInit, contract.PostProve, contract.PostRepair, contract.PostCheck, contract.PostDelete,
		} {
			q.notifyWorkers(kind)
		}
	}
	return r.plans, nil
}

// lock keeps other revisions from the identities. It comes before changes of their copies.
func (r *revision) lock(ctx context.Context, ids ...wire.NodeID) error {
	return store.Exec(ctx, r, statement("lock_data"), ids)
}

// decide makes the rows of locked identities follow inventory's decision.
func (r *revision) decide(ctx context.Context, ids ...wire.NodeID) error {
	datasets, err := read.Datasets(ctx, r, ids)
	if err != nil || len(ids) == 0 {
		return err
	}
	farm := &inventory.Farm{Unit: r.q.unitBytes()}
	if farm.Disks, farm.Now, err = read.DisksNow(ctx, r); err != nil {
		return err
	}
	var choices pgx.Batch
	for i := range datasets {
		p := farm.Decide(&datasets[i])
		r.plans = append(r.plans, p)
		tasks := p.Tasks(r.q.cfg.WorkerTimeout)
		if r.choose(&choices, p) || tasks.Submit || tasks.Restart || len(tasks.Cancel) > 0 {
			r.changed = append(r.changed, p)
		}
		if err := r.assign(ctx, p, tasks); err != nil {
			return fmt.Errorf("change PoST data of %s: %w", p.Observed.Node, err)
		}
	}
	if choices.Len() == 0 {
		return nil
	}
	if err := r.SendBatch(ctx, &choices).Close(); err != nil {
		return fmt.Errorf("store choice of PoST data: %w", err)
	}
	r.troubles, err = reportTroubles(ctx, r)
	return err
}

// choose adds the statements for a plan's choice, and reports whether there may be new tasks for a worker.
func (r *revision) choose(b *pgx.Batch, p *inventory.Plan) bool {
	h := p.Observed
	used := int64(0)
	if p.Used != nil {
		used = p.Used.ID
	}
	moved := !h.Covers(p.Location)
	mismarked := func(c read.Copy) bool { return c.Used != (c.ID == used) }
	if p.Choice != h.Choice || slices.ContainsFunc(h.Copies, mismarked) {
		b.Queue(statement("choose"), h.Node, p.Disk, p.Place, p.Dir, p.Commitment, p.Units, p.Growing, p.Nonce,
			p.Complete, p.Finished, p.Reinitialize, p.UnavailableReason, p.FullUnits,
			r.q.verifier.Params().LabelsPerUnit, used,
			moved && h.Disk != "")
	}
	if p.ConfirmationSpent {
		b.Queue(statement("spend_confirmation"), h.Node, h.Options.Units, h.Options.Deletable)
	}
	return moved || p.UnavailableReason != h.UnavailableReason
}

func (r *revision) assign(ctx context.Context, p *inventory.Plan, tasks inventory.Tasks) (err error) {
	if len(tasks.Cancel) > 0 {
		if err := store.Exec(ctx, r, statement("cancel_changes"), tasks.Cancel); err != nil {
			return err
		}
	}
	if tasks.Submit {
		err = r.submit(ctx, p)
	} else if tasks.Update != 0 {
		err = setWork(ctx, r, tasks.Update, &p.Work, tasks.Restart)
	}
	return err
}

func (r *revision) submit(ctx context.Context, p *inventory.Plan) error {
	s := &submission{kind: p.Work.Kind, node: p.Observed.Node, input: trialInput, again: true, work: &p.Work}
	switch s.kind {
	case contract.PostInit:
		registration, err := r.q.cfg.Registration(ctx, r, s.node)
		if err != nil {
			return err
		}
		s.phase = new(r.q.phaseOf(registration))
		s.input = protobuf.MustMarshal(&contract.PostInitInput{Commitment: p.Commitment, Units: p.Work.Units})
	case contract.PostRepair:
		at := slices.IndexFunc(p.Copies, func(c *inventory.Copy) bool { return c.Location == p.Work.Target })
		s.input = protobuf.MustMarshal(&contract.PostRepairInput{Wrong: p.Copies[at].Wrong})
	}
	_, err := s.storeTargeted(ctx, r)
	return err
}

func setWork(ctx context.Context, tx pgx.Tx, task int64, w *read.Work, restart bool) error {
	return store.Exec(ctx, tx, statement("set_work"), task, w.Target.Disk, w.Target.Place, w.Target.Dir, w.Source.Disk,
		w.Source.Dir, w.Deletable, restart)
}
