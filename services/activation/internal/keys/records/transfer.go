package records

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/network"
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
	genesis := t.Network.Genesis.ID()
	doc := Document{
		Version: version, Network: hex.EncodeToString(genesis[:]), Identity: id,
		Exported: time.UnixMicro(r.Since).UTC(),
	}
	doc.Signed, doc.Closed = slotsOf(&r)
	if doc.Progress, doc.LastATX, err = exportProgress(ctx, t.DB, id); err != nil {
		return nil, time.Time{}, err
	}
	if doc.Backup, err = os.ReadFile(journal.ProgressFile(t.Keys, id)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, time.Time{}, err
	}
	if !json.Valid(doc.Backup) { // the worker ignores a damaged file, too
		doc.Backup = nil
	}
	out, err := json.MarshalIndent(&doc, "", "  ")
	return append(out, '\n'), doc.Exported, err
}

// Parse decodes a document of the node's network.
func (t Transfer) Parse(raw []byte) (*Document, error) {
	genesis := t.Network.Genesis.ID()
	doc, err := parse(raw, genesis[:])
	if err != nil {
		return nil, err
	}
	var rules journal.Rules
	_ = json.Unmarshal(doc.Backup, &rules) // release 0.1.0 wrote none
	if err := rules.Check(t.Network); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrNetwork, err)
	}
	return doc, nil
}

// Import adds documents, all or none. Their identities then listen, and sign. The operator has confirmed that no
// other node does. It fails with guard.ErrOutdated if the node knows a signature that the documents lack.
func (t Transfer) Import(ctx context.Context, docs ...*Document) error {
	all := make(map[wire.NodeID]*signing.Record, len(docs))
	for _, doc := range docs {
		if err := doc.Check(); err != nil {
			return fmt.Errorf("%w: identity %s: %w", ErrDocument, doc.Identity, err)
		}
		r := doc.record()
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
func (t Transfer) replaceBackup(doc *Document) error {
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

func importTx(ctx context.Context, tx pgx.Tx, doc *Document) error {
	if err := importProgress(ctx, tx, doc); err != nil {
		return err
	}
	if c := doc.Chain; c != nil {
		// They are validated before identity workers start.
		_, err := tx.Exec(ctx, statement("import_chain"),
			store.Column(c.ATXs, func(a *ChainATX) []byte { return a.ID[:] }),
			store.Column(c.ATXs, func(a *ChainATX) int64 { return a.Received }),
			store.Column(c.ATXs, func(a *ChainATX) []byte { return a.Blob }))
		if err != nil {
			return err
		}
	}
	if a := doc.LastATX; a != nil {
		_, err := tx.Exec(ctx, statement("await_atx"), doc.Identity, a.ID, a.PublishEpoch)
		if err != nil {
			return err
		}
	}
	return nil
}

// Waiting returns those identities whose last ATX is neither stored here nor part of the import.
func (t Transfer) Waiting(ctx context.Context, ids []wire.NodeID) ([]wire.NodeID, error) {
	return store.Query[wire.NodeID](ctx, t.DB, statement("waiting"), ids).All()
}
