package ledger

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"

	"github.com/smeshery/smeshery/services/state/internal/db"
)

// ErrOtherGenesis means that the database belongs to another network or checkpoint.
var ErrOtherGenesis = errors.New("the database belongs to another genesis")

// Origin is the first state of a network, or the state of a checkpoint.
type Origin struct {
	GenesisID wire.Hash20
	// Effective is the layer of the first accounts.
	Effective wire.LayerID
	// Genesis are the network's accounts. Each start compares them.
	Genesis []wire.Account
	// Restored is the layer that a checkpoint was restored at; 0 without one.
	Restored wire.LayerID
	// PostRules are stored once. Each process compares them before it starts a service.
	PostRules string
	// Rules replace the stored ones at a start.
	Rules string
}

func (o *Origin) sum() wire.Hash32 {
	var b []byte
	for i := range o.Genesis {
		b = append(b, codec.MustEncode(&o.Genesis[i])...)
	}
	return wire.Sum(b)
}

// Start writes the first accounts and the marker of the effective genesis, in one
// transaction. If they exist it compares them. Replicas may call it at the same time.
func Start(ctx context.Context, d *store.DB, o Origin) error {
	expected := o.genesis()
	stored, found, err := db.ReadGenesis(ctx, d)
	if err != nil {
		return err
	}
	if !found {
		if stored, err = o.create(ctx, d); err != nil {
			return err
		}
	}
	if err := compare(stored, expected); err != nil {
		return err
	}
	return db.WriteRules(ctx, d, o.Rules)
}

// create writes the first state, and returns the stored genesis, which another replica may have written first.
func (o *Origin) create(ctx context.Context, d *store.DB) (db.Genesis, error) {
	if o.Restored > 0 {
		return db.Genesis{}, fmt.Errorf("the state after layer %v has no accounts: restore a checkpoint first",
			o.Effective)
	}
	if err := store.RetryTx(ctx, d, func(tx pgx.Tx) error { return o.writeTx(ctx, tx, o.Genesis) }); err != nil {
		return db.Genesis{}, fmt.Errorf("write genesis state: %w", err)
	}
	stored, _, err := db.ReadGenesis(ctx, d)
	return stored, err
}

func (o *Origin) genesis() db.Genesis {
	return db.Genesis{ID: o.GenesisID, AccountsSum: o.sum(), Effective: o.Effective, Restored: o.Restored}
}

// ErrNotEmpty means that there is a state already.
var ErrNotEmpty = errors.New("the state is not empty")

// BeginTx starts an empty state whose accounts the caller writes.
func BeginTx(ctx context.Context, tx pgx.Tx, o Origin) error {
	_, found, err := db.ReadGenesis(ctx, tx)
	if err != nil {
		return err
	}
	if found {
		return ErrNotEmpty
	}
	return o.writeTx(ctx, tx, nil)
}

// RestartTx makes the state continue at layer first, with the accounts that it has. An empty state gets the accounts of
// the origin.
func RestartTx(ctx context.Context, tx pgx.Tx, o Origin, first wire.LayerID) error {
	if err := o.writeTx(ctx, tx, o.Genesis); err != nil {
		return err
	}
	return db.MoveGenesisTx(ctx, tx, first-1)
}

func (o *Origin) writeTx(ctx context.Context, tx pgx.Tx, accounts []wire.Account) error {
	first, err := db.WriteGenesisTx(ctx, tx, o.genesis(), o.PostRules)
	if err != nil || !first {
		return err
	}
	if err := db.WriteAccountsTx(ctx, tx, accounts); err != nil {
		return err
	}
	return db.WriteLayersTx(ctx, tx, []db.Layer{{ID: o.Effective}})
}

func compare(stored, expected db.Genesis) error {
	switch {
	case stored.ID != expected.ID:
		return fmt.Errorf("%w: it has genesis id %v, expected %v by the configured time and extra data",
			ErrOtherGenesis, stored.ID, expected.ID)
	case stored.AccountsSum != expected.AccountsSum:
		return fmt.Errorf("%w: its genesis accounts differ from the configured ones", ErrOtherGenesis)
	case stored.Effective != expected.Effective:
		return fmt.Errorf("%w: it started from layer %v, expected layer %v",
			ErrOtherGenesis, stored.Effective, expected.Effective)
	}
	return nil
}
