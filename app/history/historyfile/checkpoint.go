package historyfile

import (
	"context"
	"errors"
	"fmt"
	"io"
	"iter"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/app/history/rowfile"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/checkpoint"
	"github.com/smeshery/smeshery/pkg/wire"
)

// checkpointATXs is the number of ATXs of each identity in a checkpoint, as in the checkpoints of nodes (spec 07
// §11.3).
const checkpointATXs = 4

// Written describes the database from which a checkpoint was written.
type Written struct {
	// Layer is the last applied one.
	Layer wire.LayerID
	// Malicious is the number of identities that were left out.
	Malicious int
	// Golden reports whether an ATX commits to the golden ATX, as the first ATXs of each network do.
	Golden bool
}

// WriteCheckpoint streams the checkpoint of the last applied layer. After an error the output must be discarded.
func (s *Snapshot) WriteCheckpoint(ctx context.Context, w io.Writer) (out Written, err error) {
	if err := s.DB.QueryRowContext(ctx, s.Layout.LastApplied).Scan(&out.Layer); err != nil {
		return out, &history.Error{Path: s.Path, Err: fmt.Errorf("%s: %w", history.Layers, err)}
	}
	malicious, err := s.identitiesIn(ctx, history.Identities, rowfile.Malfeasance)
	if err != nil {
		return out, err
	}
	weddings := make(map[wire.ATXID]bool)
	rows := checkpoint.Source{
		ATXs: s.checkpointATXs(ctx, weddings, &out.Golden), Versions: s.newestAccounts(ctx, out.Layer),
		Malicious: func(id wire.NodeID) bool { return malicious[id] },
	}
	for m, err := range s.Marriages(ctx) {
		if err != nil {
			return out, err
		}
		weddings[m.ATX] = true
		rows.Marriages = append(rows.Marriages, checkpoint.Marriage{
			ID: int64(m.ID), ATX: m.ATX, Index: m.Index, Smesher: m.NodeID, MarriedTo: m.Target, Signature: m.Signature,
		})
	}
	out.Malicious = len(malicious)
	err = checkpoint.Write(w, out.Layer, checkpointATXs, rows)
	return out, err
}

// checkpointATXs yields all ATXs by identity, but reads the posts only of those that a checkpoint has.
// It sets *golden if any ATX commits to the golden ATX.
func (s *Snapshot) checkpointATXs(
	ctx context.Context, weddings map[wire.ATXID]bool, golden *bool,
) iter.Seq2[checkpoint.ATX, error] {
	return func(yield func(checkpoint.ATX, error) bool) {
		var identity wire.NodeID
		newer := 0 // how many newer ATXs the identity has
		goldenATX := s.Network.Genesis.GoldenATX()
		atxs := rowfile.ScanQuery(ctx, s.Database, history.ATXs, rowfile.ReadDerived, s.Layout.ATXsByIdentity)
		for a, err := range atxs {
			newer++
			if a.NodeID != identity {
				identity = a.NodeID
				newer = 0
			}
			inCheckpoint := newer < checkpointATXs || weddings[a.ID]
			if err == nil && inCheckpoint {
				a.Posts, err = s.requirePosts(ctx, a.ID)
			}
			row := checkpointed(&a)
			*golden = *golden || row.Commitment == goldenATX
			if !yield(row, err) || err != nil {
				return
			}
		}
	}
}

// requirePosts returns the posts of an ATX, which has at least one.
func (s *Snapshot) requirePosts(ctx context.Context, id wire.ATXID) ([]atx.Post, error) {
	read := s.posts
	if s.Layout.OmitsPosts {
		read = s.decodePosts
	}
	posts, err := read(ctx, id)
	if err == nil && len(posts) == 0 {
		err = errors.New("the file has none")
	}
	if err != nil {
		return nil, &history.Error{Path: s.Path, Err: fmt.Errorf("posts of ATX %s: %w", id, err)}
	}
	return posts, nil
}

// decodePosts returns the posts of an ATX, whether they are stored or follow from its blob.
func (s *Snapshot) decodePosts(ctx context.Context, id wire.ATXID) ([]atx.Post, error) {
	// With a context that can end, the driver starts a goroutine for each query.
	a, err := s.ATX(context.WithoutCancel(ctx), id)
	if a == nil || err != nil {
		return nil, err
	}
	_, posts, err := a.Decode()
	return posts, err
}

func checkpointed(a *history.ATX) checkpoint.ATX {
	out := checkpoint.ATX{
		ID: a.ID, PublishEpoch: a.PublishEpoch, VRFNonce: a.VRFNonce, BaseTickHeight: a.BaseHeight, TickCount: a.Ticks,
		Smesher: a.NodeID, Sequence: a.Sequence, Coinbase: a.Coinbase, NumUnits: a.Units,
		Units: make(map[wire.NodeID]uint32, len(a.Posts)),
	}
	if a.Commitment != nil {
		out.Commitment = *a.Commitment
	}
	if a.Marriage != nil {
		out.Marriage = *a.Marriage
	}
	for _, p := range a.Posts {
		out.Units[p.NodeID] = p.Units
	}
	return out
}

// newestAccounts yields the newest version of each account as one of a layer. A node that was killed may have executed
// a block without marking its layer as applied, and such a version must not hide the whole account.
func (s *Snapshot) newestAccounts(ctx context.Context, layer wire.LayerID) iter.Seq2[wire.Account, error] {
	return rowfile.ScanQuery(ctx, s.Database, history.Accounts, func(f *rowfile.Fields) wire.Account {
		a := rowfile.ReadAccount(f)
		return wire.Account{
			Layer: layer, Address: a.Address, Balance: a.Balance, NextNonce: a.NextNonce,
			TemplateAddress: a.Template, State: a.State,
		}
	}, s.Layout.NewestAccounts)
}
