package snapshot

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/app/gospacemesh"
	"github.com/smeshery/smeshery/app/history"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation"
	"github.com/smeshery/smeshery/services/consensus"
)

// Schemas of the services.
const (
	activationSchema = "activation"
	consensusSchema  = "consensus"
	stateSchema      = "state"
)

func (l *loader) atxs(ctx context.Context) error {
	return copyRows(ctx, l, table[history.ATX, []activation.ATX]{
		kind: history.ATXs, schema: activationSchema, rows: l.src.ATXs(ctx), write: activation.CopyATXsTx,
		add: func(batch *[]activation.ATX, a history.ATX, n int64) (int, error) {
			m, posts, err := decodeATX(&a)
			lacksBytes := m == nil && l.src.Params().Restored == 0
			if err == nil && lacksBytes {
				err = damaged("the bytes of ATX %v are missing, and there was no checkpoint", a.ID)
			}
			*batch = append(*batch, activation.ATX{
				Seq: n, Row: new(a.Row()), Version: uint8(a.Version), Blob: a.Blob, Posts: posts,
			})
			return len(a.Blob) + 80*len(posts), err
		},
	})
}

// checkUnique takes the place of a unique index, which the ids of ATXs do not have (docs/design/scale.md).
func (l *loader) checkUnique(ctx context.Context) (err error) {
	l.progress.report("checking ATX ids", 0, 0)
	for a, failed := range read.RepeatedATXs(ctx, l) {
		if err = failed; err == nil {
			err = damaged("it has ATX %v more than once", a.ID)
		}
		break
	}
	return err
}

// decodeATX decodes an ATX, and checks that its bytes match its row. An ATX of a checkpoint has no message.
func decodeATX(row *history.ATX) (*atx.Message, []atx.Post, error) {
	message, posts, err := row.Decode()
	hasItsID := message != nil && message.ID == row.ID
	if !hasItsID && gospacemesh.IsFinal(row) {
		return nil, nil, fmt.Errorf("ATX %v: %w", row.ID, gospacemesh.ErrFinal)
	}
	if err != nil {
		return nil, nil, damaged("ATX %v: %v", row.ID, err)
	}
	lostItsBytes := message == nil && row.Received.UnixNano() != 0 // the ATXs of a checkpoint have no time
	if len(posts) == 0 || lostItsBytes {
		return nil, nil, damaged("the bytes of ATX %v are missing", row.ID)
	}
	if message == nil {
		return nil, posts, nil
	}
	matchesRow := hasItsID && message.PublishEpoch() == row.PublishEpoch && message.NodeID() == row.NodeID &&
		message.Coinbase() == row.Coinbase
	if !matchesRow {
		return nil, nil, damaged("ATX %v does not match its id", row.ID)
	}
	return message, posts, nil
}

func decodePoetProof(ref wire.PoetProofRef, blob []byte) (*wire.PoetProofMessage, error) {
	proof := new(wire.PoetProofMessage)
	if err := codec.Decode(blob, proof); err != nil || proof.Ref() != ref {
		return nil, damaged("PoET proof %v does not match its id", ref)
	}
	return proof, nil
}

func (l *loader) malicious(ctx context.Context) error {
	return copyRows(ctx, l, table[history.Identity, activation.Changes]{
		kind: history.Identities, schema: activationSchema, rows: l.src.Identities(ctx), write: activation.WriteTx,
		add: func(batch *activation.Changes, i history.Identity, _ int64) (int, error) {
			batch.Malicious = append(batch.Malicious, activation.Malicious{
				Node: i.NodeID, Received: i.Received.UnixNano(), Proof: append([]byte{}, i.Proof...),
			})
			return len(i.Proof), nil
		},
	})
}

func (l *loader) marriages(ctx context.Context) error {
	return copyRows(ctx, l, table[history.Marriage, activation.Changes]{
		kind: history.Marriages, schema: activationSchema, rows: l.src.Marriages(ctx), write: activation.WriteTx,
		add: func(batch *activation.Changes, m history.Marriage, _ int64) (int, error) {
			if m.ID == 0 {
				return 0, damaged("the marriage of %v has no certificate", m.NodeID)
			}
			if batch.Marriage == nil {
				batch.Marriage = new(atx.MarriageChange)
			}
			batch.Marriage.Insert = append(batch.Marriage.Insert, atx.Marriage{
				ID: m.ID, ATX: m.ATX, NodeID: m.NodeID, Index: m.Index, Target: m.Target, Signature: m.Signature,
			})
			if m.Malicious {
				batch.Suspects = append(batch.Suspects,
					activation.Suspect{Nodes: []wire.NodeID{m.NodeID}, Set: m.ID, ATX: m.ATX})
			}
			return 0, nil
		},
	})
}

func (l *loader) activeSets(ctx context.Context) error {
	return copyRows(ctx, l, table[history.ActiveSet, []history.ActiveSet]{
		kind: history.ActiveSets, schema: consensusSchema, rows: l.src.ActiveSets(ctx),
		add: func(batch *[]history.ActiveSet, set history.ActiveSet, _ int64) (int, error) {
			*batch = append(*batch, set)
			return len(set.Blob), nil
		},
		write: func(ctx context.Context, tx pgx.Tx, batch []history.ActiveSet) error {
			for i := range batch {
				if err := consensus.StoreActiveSetTx(ctx, tx, batch[i].ID, batch[i].Blob); err != nil {
					return err
				}
			}
			return nil
		},
	})
}

func (l *loader) ballots(ctx context.Context) error {
	return copyRows(ctx, l, table[history.Ballot, []consensus.Ballot]{
		kind: history.Ballots, schema: consensusSchema, rows: l.src.Ballots(ctx), write: consensus.CopyBallotsTx,
		add: func(batch *[]consensus.Ballot, b history.Ballot, _ int64) (int, error) {
			ballot, err := decodeBallot(&b)
			*batch = append(*batch, ballot)
			return len(b.Blob), err
		},
	})
}

func decodeBallot(b *history.Ballot) (consensus.Ballot, error) {
	ballot, err := consensus.DecodeBallot(b.Blob)
	matchesRow := err == nil &&
		ballot.ID == b.ID && ballot.Decoded.Layer == b.Layer && ballot.Decoded.SmesherID == b.NodeID
	if !matchesRow {
		return ballot, damaged("ballot %v of layer %v does not match its id", b.ID, b.Layer)
	}
	return ballot, nil
}

func (l *loader) certificates(ctx context.Context) error {
	return copyRows(ctx, l, table[history.Certificate, consensus.Results]{
		kind: history.Certificates, schema: consensusSchema, rows: l.src.Certificates(ctx),
		write: consensus.CopyResultsTx,
		add: func(batch *consensus.Results, c history.Certificate, _ int64) (int, error) {
			if len(c.Blob) == 0 {
				c.Blob = nil
			} else if err := codec.Decode(c.Blob, new(wire.Certificate)); err != nil {
				return 0, damaged("certificate of layer %v: %v", c.Layer, err)
			}
			batch.Outputs = append(batch.Outputs,
				consensus.Output{Layer: c.Layer, Block: c.Block, Certificate: c.Blob, Valid: c.Valid})
			return len(c.Blob), nil
		},
	})
}

func (l *loader) beacons(ctx context.Context) error {
	return copyRows(ctx, l, table[history.Beacon, consensus.Results]{
		kind: history.Beacons, schema: consensusSchema, rows: l.src.Beacons(ctx), write: consensus.CopyResultsTx,
		add: func(batch *consensus.Results, b history.Beacon, _ int64) (int, error) {
			batch.Beacons = append(batch.Beacons, consensus.EpochBeacon{Epoch: b.Epoch, Beacon: b.Beacon})
			return 0, nil
		},
	})
}
