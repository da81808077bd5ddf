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

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/records"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
	"github.com/smeshery/smeshery/services/activation/internal/keys/journal"
	"github.com/smeshery/smeshery/services/activation/internal/tagstore"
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
	record, err := t.Guard.Export(ctx, id)
	if err != nil {
		return nil, time.Time{}, err
	}
	doc := records.New(t.Network, id, time.UnixMicro(record.Since))
	doc.SetRecord(&record)
	var last wire.ATXID
	var epoch *uint32
	if err := t.DB.QueryRow(ctx, statement("export"), id).Scan(&doc.Progress, &last, &epoch); err != nil {
		return nil, time.Time{}, fmt.Errorf("export progress: %w", err)
	}
	if epoch != nil {
		doc.LastATX = &records.LastATX{ID: last, PublishEpoch: *epoch}
	}
	if doc.Backup, err = t.readProgressFile(id); err != nil {
		return nil, time.Time{}, err
	}
	histories, err := read.TagHistories(ctx, t.DB, []wire.NodeID{id})
	if err != nil {
		return nil, time.Time{}, err
	}
	doc.Tags = histories[id]
	out, err := json.MarshalIndent(doc, "", "  ")
	return append(out, '\n'), doc.Exported, err
}

// readProgressFile returns nil for a file that is missing or damaged, which the identity's worker ignores too.
func (t Transfer) readProgressFile(id wire.NodeID) ([]byte, error) {
	content, err := os.ReadFile(journal.ProgressFile(t.Keys, id))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if !json.Valid(content) {
		return nil, nil
	}
	return content, nil
}

// Import adds documents, all or none. Their identities then listen, and sign. The operator has confirmed that no
// other node does. It fails with guard.ErrOutdated if the node knows a signature that the documents lack.
func (t Transfer) Import(ctx context.Context, docs ...*records.Document) error {
	all, err := t.signingRecords(docs)
	if err != nil {
		return err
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
	if err != nil {
		return err
	}
	for _, doc := range docs {
		if err := t.replaceBackup(doc); err != nil {
			return err
		}
	}
	return nil
}

// signingRecords checks documents, and returns the record of each identity, merged from all its documents.
func (t Transfer) signingRecords(docs []*records.Document) (map[wire.NodeID]*signing.Record, error) {
	all := make(map[wire.NodeID]*signing.Record, len(docs))
	for _, doc := range docs {
		if err := doc.Check(t.Network); err != nil {
			return nil, fmt.Errorf("identity %s: %w", doc.Identity, err)
		}
		if doc.Stale {
			return nil, fmt.Errorf("identity %s: %w", doc.Identity, records.ErrStale)
		}
		record := doc.Record()
		if other := all[doc.Identity]; other != nil {
			record.Merge(other)
		}
		all[doc.Identity] = record
	}
	return all, nil
}

// replaceBackup writes a document's backup of the progress, so that nothing stays from before the identity moved away.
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
		if ids, err = t.Guard.InStates(ctx, signing.Halted); err != nil {
			return 0, err
		}
	}
	if err := t.Guard.Resume(ctx, ids...); err != nil {
		return 0, err
	}
	return store.Query[int](ctx, t.DB, statement("count_listening"), ids).One()
}

// ResumeStoppedNetwork is Resume in a network that has stopped as a whole, so that no peer can show the identities what
// it has seen. Without identities it resumes all that are halted or listening.
func (t Transfer) ResumeStoppedNetwork(ctx context.Context, ids ...wire.NodeID) (listening int, err error) {
	if len(ids) == 0 {
		if ids, err = t.Guard.InStates(ctx, signing.Halted, signing.Listening); err != nil {
			return 0, err
		}
	}
	if err := t.Guard.ResumeStoppedNetwork(ctx, ids...); err != nil {
		return 0, err
	}
	return store.Query[int](ctx, t.DB, statement("count_listening"), ids).One()
}

// importTx merges the tags, and writes the progress unless the identity has a challenge here. Rows from before the
// identity moved away are replaced. The ATXs of a chain are validated before identity workers start.
func importTx(ctx context.Context, tx pgx.Tx, doc *records.Document) error {
	if err := tagstore.Merge(ctx, tx, doc.Identity, doc.Tags); err != nil {
		return err
	}
	batch := new(pgx.Batch)
	progress := *cmp.Or(doc.Progress, new(records.Progress))
	if doc.Progress != nil {
		progress.PoetProof = nil // stored already
		if !doc.Stale {          // the rows may be newer than a backup
			batch.Queue(statement("forget"), doc.Identity)
		}
		batch.Queue(statement("import"), doc.Identity, &progress)
	}
	if chain := doc.Chain; chain != nil {
		batch.Queue(statement("import_chain"),
			slicesx.Map(chain.ATXs, func(a *records.ChainATX) wire.ATXID { return a.ID }),
			slicesx.Map(chain.ATXs, func(a *records.ChainATX) int64 { return a.Received }),
			slicesx.Map(chain.ATXs, func(a *records.ChainATX) []byte { return a.Blob }))
	}
	if a := doc.LastATX; a != nil {
		batch.Queue(statement("await_atx"), doc.Identity, a.ID, a.PublishEpoch)
	}
	err := tx.SendBatch(ctx, batch).Close()
	if err == nil && progress.Schedule != nil {
		_, err = db.MergeScheduleTx(ctx, tx, doc.Identity, progress.Schedule)
	}
	return err
}

// poetProofs validates the proofs that challenges and ATXs refer to, each once.
func poetProofs(docs []*records.Document) ([]db.PoetProof, error) {
	var proofs []db.PoetProof
	seen := make(map[wire.PoetProofRef]bool)
	for _, doc := range docs {
		for _, proof := range encodedProofs(doc) {
			if seen[proof.Ref] {
				continue
			}
			seen[proof.Ref] = true
			const alreadyStored = false
			decoded, _, err := poet.ValidateFetched(proof.Ref, proof.Bytes, alreadyStored)
			if err != nil {
				return nil, fmt.Errorf("%w: PoET proof %v: %w", records.ErrDocument, proof.Ref, err)
			}
			proof.Leaves = decoded.LeafCount
			proof.Statement = decoded.Statement
			proof.ServiceID = decoded.PoetServiceID
			proof.RoundID = []byte(decoded.RoundID)
			proofs = append(proofs, proof)
		}
	}
	return proofs, nil
}

// encodedProofs returns the PoET proofs of a document's challenge and ATXs, with only their references and bytes.
func encodedProofs(doc *records.Document) (proofs []db.PoetProof) {
	if progress := doc.Progress; progress != nil && progress.Challenge != nil {
		ref := progress.Challenge.PoetRef
		if len(ref) == len(wire.PoetProofRef{}) && len(progress.PoetProof) > 0 {
			proofs = append(proofs, db.PoetProof{Ref: wire.PoetProofRef(ref), Bytes: progress.PoetProof})
		}
	}
	if doc.Chain != nil {
		for _, p := range doc.Chain.PoetProofs {
			proofs = append(proofs, db.PoetProof{Ref: wire.PoetProofRef(p.Ref), Bytes: p.Proof})
		}
	}
	return proofs
}

// Waiting returns those identities whose last ATX is neither stored here nor part of the import.
func (t Transfer) Waiting(ctx context.Context, ids []wire.NodeID) ([]wire.NodeID, error) {
	return store.Query[wire.NodeID](ctx, t.DB, statement("waiting"), ids).All()
}
