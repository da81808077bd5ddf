package tasks

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
	"github.com/smeshery/smeshery/pkg/wire"
)

// trouble is a change of whether PoST data can be used.
type trouble struct {
	node       wire.NodeID
	text       string // empty: the data can be used again
	commitment wire.ATXID
}

// reportTroubles publishes changes to operators, in the transaction that makes them.
func reportTroubles(ctx context.Context, tx pgx.Tx) ([]trouble, error) {
	changed, err := store.Query[trouble](ctx, tx, statement("report_data")).Into(func(t *trouble) []any {
		return []any{&t.node, &t.text, &t.commitment}
	}).All()
	if err != nil {
		return nil, err
	}
	var messages []contract.Outgoing
	for _, t := range changed {
		if t.text == "" {
			continue
		}
		now := time.Now()
		m, err := events.New(contract.ActivationService, now, fmt.Sprintf("%s/%d", t.node, now.UnixNano()),
			&events.InitFailed{Node: t.node, Commitment: t.commitment, Error: t.text})
		if err != nil {
			return nil, err
		}
		messages = append(messages, m)
	}
	return changed, outbox.AddTx(ctx, tx, messages...)
}

func (q *Queue) logTroubles(changed []trouble) {
	for _, t := range changed {
		if t.text == "" {
			q.log.Info("PoST data is available again", "smesher", t.node)
			continue
		}
		q.log.Error("PoST data is not available", "smesher", t.node, "err", t.text)
	}
}

// ErrComplete means that no PoST data is missing.
var ErrComplete = errors.New(
	"no PoST data to reinitialize: it is complete, or the identity's post-service has it (--post-init-keys)")

// ErrCommitment means that completing PoST data would be useless.
var ErrCommitment = errors.New("the PoST data on its disk contradicts the identity's first ATX; remove it first")

// rebind prevents that data is initialized with a wrong commitment a second time.
func rebind(ctx context.Context, tx pgx.Tx, id wire.NodeID) error {
	bound, err := store.Query[[]byte](ctx, tx, statement("rebind_data"), id).One()
	if err == nil && bound != nil {
		return fmt.Errorf("%w: expected commitment %x", ErrCommitment, bound)
	}
	return err
}

// Reinitialize requests that missing PoST data of an identity is initialized again. Labels on disk
// are retained.
func (q *Queue) Reinitialize(ctx context.Context, id wire.NodeID) error {
	_, err := q.reviseData(ctx, []wire.NodeID{id}, func(tx pgx.Tx) error {
		var commitment []byte
		var units int64
		if err := rebind(ctx, tx, id); err != nil {
			return err
		}
		err := tx.QueryRow(ctx, statement("reinitialize"), id).Scan(&commitment, &units)
		if store.NotFound(err) {
			return ErrComplete
		}
		if err != nil || len(commitment) == 0 || units == 0 {
			return err // the identity worker submits the task
		}
		// The identity worker may be waiting for a proof, which needs the same data.
		input := protobuf.MustMarshal(&contract.PostInitInput{Commitment: wire.ATXID(commitment), Units: uint32(units)})
		task := &submission{kind: contract.PostInit, node: id, input: input, again: true}
		if _, err = task.store(ctx, tx); errors.Is(err, bus.Conflict) {
			return nil // it is running
		}
		return err
	})
	if err != nil && !errors.Is(err, ErrComplete) {
		return fmt.Errorf("reinitialize PoST data: %w", err)
	}
	return err
}
