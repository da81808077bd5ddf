package records

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
)

// History is what the database has of an identity's past.
type History struct {
	// KeyFile is the name with which its options were stored; empty without options.
	KeyFile string
	// Retired is why it is retired; empty if it is not.
	Retired      string
	RetiredSince time.Time

	term      int64   // of its lease; 0 if it was never held
	published *uint32 // the epoch of its last ATX
}

// HistoryOf reads the history of any identity.
func HistoryOf(ctx context.Context, conn *store.DB, id wire.NodeID) (h History, err error) {
	err = conn.QueryRow(ctx, statement("history"), id[:], guard.LeaseName(id)).Scan(&h.KeyFile, &h.term, &h.Retired,
		&h.RetiredSince, &h.published)
	if err != nil {
		return h, fmt.Errorf("read history of identity: %w", err)
	}
	return h, nil
}

// Ticket returns that of a key transfer to the key directory with this stamp. It changes before the
// identity signs, and when it is retired. All identities that are new here have the same one.
func (h *History) Ticket(stamp string) string {
	sum := wire.Sum(fmt.Appendf(nil, "%s/%d/%d", stamp, h.term, h.RetiredSince.UnixMicro()))
	return hex.EncodeToString(sum[:8])
}

// NewerThan reports whether the identity has an ATX that the document lacks.
func (h *History) NewerThan(doc *Document) bool {
	return h.published != nil && (doc.LastATX == nil || doc.LastATX.PublishEpoch < *h.published)
}

// AddQuarantine adds slots that the identity may have signed in.
func (doc *Document) AddQuarantine(through guard.Through, reason string) {
	for _, kind := range signing.Kinds() {
		if major, ok := through[kind]; ok {
			doc.Quarantine = append(doc.Quarantine, Quarantined{nameOf(int16(kind)), major, reason})
		}
	}
}

// Compact returns a document whose size does not grow with each layer: slots are replaced by a
// quarantine. Those of ATXs stay, because one that was signed may not be published yet.
func Compact(raw, network []byte, exported time.Time) ([]byte, error) {
	doc, err := Parse(raw, network)
	if err != nil {
		return nil, err
	}
	through := make(guard.Through)
	doc.Signed = slices.DeleteFunc(doc.Signed, func(s Slot) bool {
		kind, _ := kindOf(s.Kind)
		if kind != signing.SlotATX {
			through[kind] = max(through[kind], s.Major)
		}
		return kind != signing.SlotATX
	})
	doc.AddQuarantine(through, "signed before its retirement")
	doc.Exported = exported.UTC()
	return json.Marshal(doc)
}
