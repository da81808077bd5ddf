package records

import (
	"bytes"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	read "github.com/smeshery/smeshery/internal/platform/store/read/activation"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
)

// Document has the slots that an identity signed in, and its progress to the next ATX.
type Document struct {
	Version    int           `json:"version"`
	Network    string        `json:"network"`
	Identity   wire.NodeID   `json:"identity"`
	Exported   time.Time     `json:"exported"`
	Signed     []Slot        `json:"signed"`
	Quarantine []Quarantined `json:"quarantine"`
	// LastATX is nil for an identity that has published none.
	LastATX  *LastATX  `json:"last_atx,omitempty"`
	Progress *Progress `json:"progress,omitempty"`
	// Chain may serve the other documents of an import, too.
	Chain *Chain `json:"chain,omitempty"`
}

// Chain is what an identity builds on and the other node lacks: ATXs in the order in
// which they can be validated, and the PoET proofs that they stand on.
type Chain struct {
	ATXs       []ChainATX  `json:"atxs"`
	PoetProofs []PoetProof `json:"poet_proofs"`
}

// ChainATX is an ATX as it was published; Received is in nanoseconds since 1970.
type ChainATX struct {
	ID       wire.ATXID `json:"id"`
	Received int64      `json:"received"`
	Blob     Bytes      `json:"blob"`
}

// PoetProof is an encoded proof by its reference.
type PoetProof struct {
	Ref   Bytes `json:"ref"`
	Proof Bytes `json:"proof"`
}

// LastATX is the newest ATX that an identity published. A node that lacks it must not build the
// next one: two ATXs on the same previous one are malfeasance.
type LastATX struct {
	ID           wire.ATXID `json:"id"`
	PublishEpoch uint32     `json:"publish_epoch"`
}

// Slot is a slot that the identity signed in.
type Slot struct {
	Kind  string      `json:"kind"`
	Major uint32      `json:"major"`
	Minor uint32      `json:"minor"`
	Hash  wire.Hash32 `json:"hash"`
}

// Quarantined are slots that the identity may have signed in, up to Through.
type Quarantined struct {
	Kind    string `json:"kind"`
	Through uint32 `json:"through"`
	Reason  string `json:"reason"`
}

// version of the documents that Export writes; version 1 lacks the last ATX and the progress.
const version = 2

// Reasons to reject a document.
var (
	ErrDocument = errors.New("invalid document of guard records")
	ErrNetwork  = errors.New("records are of another network")
)

// Export retires an identity and returns its records. A repeat returns the same.
func Export(ctx context.Context, conn *store.DB, network []byte, id wire.NodeID, now time.Time) ([]byte, error) {
	if err := guard.Retire(ctx, conn, id, read.RetiredExported); err != nil {
		return nil, err
	}
	doc := Document{
		Version: version, Network: hex.EncodeToString(network), Identity: id, Exported: now.UTC(),
		Signed: []Slot{}, Quarantine: []Quarantined{},
	}
	rows, err := conn.Query(ctx,
		`SELECT kind, major, minor, hash FROM signed_slots WHERE node_id = $1 ORDER BY kind, major, minor`, id[:])
	if err != nil {
		return nil, fmt.Errorf("export records: %w", err)
	}
	var kind int16
	var major, minor int64
	var hash []byte
	_, err = pgx.ForEachRow(rows, []any{&kind, &major, &minor, &hash}, func() error {
		doc.Signed = append(doc.Signed, Slot{nameOf(kind), uint32(major), uint32(minor), wire.Hash32(hash)})
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("export records: %w", err)
	}
	rows, err = conn.Query(ctx, `SELECT kind, max(through_major), max(reason) FROM quarantine WHERE node_id IN ($1, '')
		GROUP BY kind ORDER BY kind`, id[:])
	if err != nil {
		return nil, fmt.Errorf("export quarantine: %w", err)
	}
	var reason string
	_, err = pgx.ForEachRow(rows, []any{&kind, &major, &reason}, func() error {
		doc.Quarantine = append(doc.Quarantine, Quarantined{nameOf(kind), uint32(major), reason})
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("export quarantine: %w", err)
	}
	if doc.Progress, doc.LastATX, err = exportProgress(ctx, conn, id); err != nil {
		return nil, err
	}
	out, err := json.MarshalIndent(&doc, "", "  ")
	return append(out, '\n'), err
}

func nameOf(kind int16) string {
	rule, _ := signing.RuleOf(signing.SlotKind(kind))
	return rule.Name
}

func kindOf(name string) (signing.SlotKind, bool) {
	for _, k := range signing.Kinds() {
		if rule, _ := signing.RuleOf(k); rule.Name == name {
			return k, rule.Guarded
		}
	}
	return 0, false
}

// Parse decodes a document and requires that all of it is known: a record that was skipped would
// leave a slot unguarded.
func Parse(raw, network []byte) (*Document, error) {
	var doc Document
	d := json.NewDecoder(bytes.NewReader(raw))
	d.DisallowUnknownFields()
	if err := d.Decode(&doc); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrDocument, err)
	}
	if doc.Version < 1 || doc.Version > version {
		return nil, fmt.Errorf("%w: version %d, expected 1 to %d", ErrDocument, doc.Version, version)
	}
	if doc.Network != hex.EncodeToString(network) {
		return nil, fmt.Errorf("%w: %q", ErrNetwork, doc.Network)
	}
	if err := doc.Check(); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrDocument, err)
	}
	return &doc, nil
}

// Check reports why a document cannot be imported.
func (doc *Document) Check() error {
	if wire.IsZero(doc.Identity) {
		return errors.New("no identity")
	}
	for i := range doc.Signed {
		if _, ok := kindOf(doc.Signed[i].Kind); !ok {
			return fmt.Errorf("kind %q of slot", doc.Signed[i].Kind)
		}
	}
	for i := range doc.Quarantine {
		if _, ok := kindOf(doc.Quarantine[i].Kind); !ok {
			return fmt.Errorf("kind %q of quarantine", doc.Quarantine[i].Kind)
		}
	}
	if doc.Chain != nil {
		for i := range doc.Chain.PoetProofs {
			if n := len(doc.Chain.PoetProofs[i].Ref); n != 32 {
				return fmt.Errorf("PoET reference has %d bytes, expected 32", n)
			}
		}
	}
	if doc.Progress != nil {
		return doc.Progress.check()
	}
	return nil
}

// Import adds documents, all or none, and ends the retirement of their identities. A repeat changes
// nothing.
func Import(ctx context.Context, conn *store.DB, docs ...*Document) error {
	var ids []wire.NodeID
	for _, doc := range docs {
		if err := doc.Check(); err != nil {
			return fmt.Errorf("%w: identity %s: %w", ErrDocument, doc.Identity, err)
		}
		ids = append(ids, doc.Identity)
	}
	proofs, err := poetProofs(docs)
	if err != nil {
		return err
	}
	return guard.Reinstate(ctx, conn, ids, func(tx pgx.Tx) error {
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
}

func importTx(ctx context.Context, tx pgx.Tx, doc *Document) error {
	if err := importProgress(ctx, tx, doc); err != nil {
		return err
	}
	through := make(map[string]guard.Through)
	for _, q := range doc.Quarantine {
		kind, _ := kindOf(q.Kind)
		if through[q.Reason] == nil {
			through[q.Reason] = make(guard.Through)
		}
		through[q.Reason][kind] = max(through[q.Reason][kind], q.Through)
	}
	for reason, t := range through {
		if err := guard.QuarantineTx(ctx, tx, &doc.Identity, t, reason); err != nil {
			return err
		}
	}
	if c := doc.Chain; c != nil {
		// They are validated before identity workers start.
		_, err := tx.Exec(ctx, `INSERT INTO preserved (id, received, blob)
			SELECT id, received, blob FROM unnest($1::bytea[], $2::bigint[], $3::bytea[]) WITH ORDINALITY AS c (id,
			received, blob, n)
			WHERE NOT EXISTS (SELECT FROM atxs WHERE id = c.id) AND NOT EXISTS (SELECT FROM preserved WHERE id = c.id)
			ORDER BY n`,
			store.Column(c.ATXs, func(a *ChainATX) []byte { return a.ID[:] }),
			store.Column(c.ATXs, func(a *ChainATX) int64 { return a.Received }),
			store.Column(c.ATXs, func(a *ChainATX) []byte { return a.Blob }))
		if err != nil {
			return err
		}
	}
	if a := doc.LastATX; a != nil {
		_, err := tx.Exec(ctx, `INSERT INTO awaited_atxs AS a (node_id, atx, publish_epoch) VALUES ($1, $2, $3)
			ON CONFLICT (node_id) DO UPDATE
			SET atx = excluded.atx, publish_epoch = excluded.publish_epoch
			WHERE excluded.publish_epoch > a.publish_epoch`,
			doc.Identity[:], a.ID[:], int64(a.PublishEpoch))
		if err != nil {
			return err
		}
	}
	_, err := tx.Exec(ctx, `INSERT INTO signed_slots (node_id, kind, major, minor, hash, term)
		SELECT $1, kind, major, minor, hash, 1 FROM unnest($2::smallint[], $3::bigint[], $4::bigint[],
		$5::bytea[]) AS s (kind, major, minor, hash)
		ON CONFLICT DO NOTHING`, doc.Identity[:],
		store.Column(doc.Signed, func(s *Slot) int16 { k, _ := kindOf(s.Kind); return int16(k) }),
		store.Column(doc.Signed, func(s *Slot) int64 { return int64(s.Major) }),
		store.Column(doc.Signed, func(s *Slot) int64 { return int64(s.Minor) }),
		store.Column(doc.Signed, func(s *Slot) []byte { return s.Hash[:] }))
	return err
}

// Waiting returns those identities whose last ATX is neither stored here nor part of the import.
func Waiting(ctx context.Context, q store.Querier, ids []wire.NodeID) ([]wire.NodeID, error) {
	rows, err := q.Query(ctx, `SELECT node_id FROM awaited_atxs AS w
		WHERE node_id = ANY ($1::bytea[]) AND NOT EXISTS (SELECT FROM atxs WHERE id = w.atx)
			AND NOT EXISTS (SELECT FROM preserved WHERE id = w.atx) ORDER BY node_id`,
		store.Column(ids, func(id *wire.NodeID) []byte { return id[:] }))
	if err != nil {
		return nil, fmt.Errorf("read awaited atxs: %w", err)
	}
	found, err := pgx.CollectRows(rows, pgx.RowTo[[]byte])
	if err != nil {
		return nil, fmt.Errorf("read awaited atxs: %w", err)
	}
	return store.Column(found, func(id *[]byte) wire.NodeID { return wire.NodeID(*id) }), nil
}
