package transfer

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/domain/records"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
	"github.com/smeshery/smeshery/services/activation/internal/keys/journal"
)

// Transfer moves identities out of a node and into it. Commands for a stopped node, the API and the key transfers of
// the Kubernetes operator all use it.
type Transfer struct {
	DB      *store.DB
	Guard   *guard.Guard
	Network *network.Params
	// Keys is the directory of the keys.
	Keys string
}

// Export retires an identity, and returns its document and when signing ended. A repeat returns the same slots. It
// fails with guard.ErrIncomplete, and changes nothing, if the node may lack a part of the history.
func (t Transfer) Export(ctx context.Context, id wire.NodeID) ([]byte, time.Time, error) {
	r, err := t.Guard.Export(ctx, id)
	if err != nil {
		return nil, time.Time{}, err
	}
	doc := records.New(t.Network, id, time.UnixMicro(r.Since))
	doc.SetRecord(&r)
	var last wire.ATXID
	var epoch *uint32
	if err := t.DB.QueryRow(ctx, statement("export"), id).Scan(&doc.Progress, &last, &epoch); err != nil {
		return nil, time.Time{}, fmt.Errorf("export progress: %w", err)
	}
	if epoch != nil {
		doc.LastATX = &records.LastATX{ID: last, PublishEpoch: *epoch}
	}
	if doc.Backup, err = os.ReadFile(journal.ProgressFile(t.Keys, id)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, time.Time{}, err
	}
	if !json.Valid(doc.Backup) { // the worker ignores a damaged file, too
		doc.Backup = nil
	}
	out, err := json.MarshalIndent(doc, "", "  ")
	return append(out, '\n'), doc.Exported, err
}

// Import adds documents, all or none. Their identities then listen, and sign. The operator has confirmed that no
// other node does. It fails with guard.ErrOutdated if the node knows a signature that the documents lack.
func (t Transfer) Import(ctx context.Context, docs ...*records.Document) error {
	all := make(map[wire.NodeID]*signing.Record, len(docs))
	for _, doc := range docs {
		if err := doc.Check(t.Network); err != nil {
			return fmt.Errorf("identity %s: %w", doc.Identity, err)
		}
		r := doc.Record()
		if other := all[doc.Identity]; other != nil {
			r.Merge(other)
		}
		all[doc.Identity] = r
	}
	proofs, err := poetProofs(docs)
	if err != nil {
		return err
	}
	err = t.Guard.Import(ctx, all, func(tx pgx.Tx) error {
		if err := db.StorePoets(ctx, tx, proofs); err != nil {
			return err
		}
		for _, doc := range docs {
			if err := importTx(ctx, tx, doc); err != nil {
				return fmt.Errorf("identity %s: %w", doc.Identity, err)
			}
		}
		return nil
	})
	for i := 0; err == nil && i < len(docs); i++ {
		err = t.replaceBackup(docs[i])
	}
	return err
}

// replaceBackup leaves nothing from before the identity moved away.
func (t Transfer) replaceBackup(doc *records.Document) error {
	path := journal.ProgressFile(t.Keys, doc.Identity)
	if len(doc.Backup) == 0 {
		return os.RemoveAll(path)
	}
	return atomicfile.Replace(path, doc.Backup, 0o600)
}

// Resume has identities listen, and then sign, without a document: the operator has confirmed that no other node
// signs for them. Without identities it resumes all that are halted. It returns how many of them listen.
func (t Transfer) Resume(ctx context.Context, ids ...wire.NodeID) (listening int, err error) {
	if len(ids) == 0 {
		if ids, err = t.Guard.Halted(ctx); err != nil {
			return 0, err
		}
	}
	if err := t.Guard.Resume(ctx, ids...); err != nil {
		return 0, err
	}
	return store.Query[int](ctx, t.DB, statement("count_listening"), ids).One()
}

// importTx writes the progress, unless the identity has a challenge here. Rows from before the identity moved away are
// replaced. The ATXs of a chain are validated before identity workers start.
func importTx(ctx context.Context, tx pgx.Tx, doc *records.Document) error {
	b := new(pgx.Batch)
	p := *cmp.Or(doc.Progress, new(records.Progress))
	if doc.Progress != nil {
		p.PoetProof = nil // stored already
		b.Queue(statement("forget"), doc.Identity)
		b.Queue(statement("import"), doc.Identity, &p)
	}
	if c := doc.Chain; c != nil {
		b.Queue(statement("import_chain"),
			store.Column(c.ATXs, func(a *records.ChainATX) wire.ATXID { return a.ID }),
			store.Column(c.ATXs, func(a *records.ChainATX) int64 { return a.Received }),
			store.Column(c.ATXs, func(a *records.ChainATX) []byte { return a.Blob }))
	}
	if a := doc.LastATX; a != nil {
		b.Queue(statement("await_atx"), doc.Identity, a.ID, a.PublishEpoch)
	}
	err := tx.SendBatch(ctx, b).Close()
	if err == nil && p.Schedule != nil {
		_, err = db.MergeScheduleTx(ctx, tx, doc.Identity, p.Schedule)
	}
	return err
}

// poetProofs validates the proofs that challenges and ATXs refer to, each once.
func poetProofs(docs []*records.Document) ([]db.PoetProof, error) {
	var out []db.PoetProof
	seen := make(map[wire.PoetProofRef]bool)
	add := func(ref wire.PoetProofRef, proof []byte) error {
		if seen[ref] {
			return nil
		}
		seen[ref] = true
		msg, _, err := poet.ValidateFetched(ref, proof, false)
		if err != nil {
			return fmt.Errorf("%w: PoET proof %v: %w", records.ErrDocument, ref, err)
		}
		out = append(out, db.PoetProof{
			Ref: ref, Leaves: msg.LeafCount, Statement: msg.Statement, ServiceID: msg.PoetServiceID,
			RoundID: []byte(msg.RoundID), Bytes: proof,
		})
		return nil
	}
	for _, doc := range docs {
		if p := doc.Progress; p != nil && len(p.PoetProof) > 0 && p.Challenge != nil && len(p.Challenge.PoetRef) == 32 {
			if err := add(wire.PoetProofRef(p.Challenge.PoetRef), p.PoetProof); err != nil {
				return nil, err
			}
		}
		if doc.Chain == nil {
			continue
		}
		for _, p := range doc.Chain.PoetProofs {
			if err := add(wire.PoetProofRef(p.Ref), p.Proof); err != nil {
				return nil, err
			}
		}
	}
	return out, nil
}

// Waiting returns those identities whose last ATX is neither stored here nor part of the import.
func (t Transfer) Waiting(ctx context.Context, ids []wire.NodeID) ([]wire.NodeID, error) {
	return store.Query[wire.NodeID](ctx, t.DB, statement("waiting"), ids).All()
}
