package records

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/journal"
)

// Document has the slots that an identity signed in, and its progress to the next ATX.
type Document struct {
	Version  int         `json:"version"`
	Network  string      `json:"network"`
	Identity wire.NodeID `json:"identity"`
	Exported time.Time   `json:"exported"`
	Signed   []Slot      `json:"signed,omitempty"`
	Closed   []Closed    `json:"closed,omitempty"`
	// LastATX is nil for an identity that has published none.
	LastATX  *LastATX  `json:"last_atx,omitempty"`
	Progress *Progress `json:"progress,omitempty"`
	// Backup is the file in which the identity's worker retains its last ATX and its challenge. It is ahead of
	// Progress if the database was restored.
	Backup json.RawMessage `json:"backup,omitempty"`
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

// Closed are slots that the identity may have signed in, up to Through.
type Closed struct {
	Kind    string `json:"kind"`
	Through uint32 `json:"through"`
}

// version of the documents. Those of earlier versions may look complete without being so.
const version = 3

// Reasons to reject a document.
var (
	ErrDocument = errors.New("invalid document of guard records")
	ErrNetwork  = errors.New("records are of another network")
)

// slotsOf returns the marks of a record as a document has them.
func slotsOf(r *signing.Record) (signed []Slot, closed []Closed) {
	for slot, hash := range r.Marks() {
		if name := nameOf(int16(slot.Kind)); slot.Minor == signing.AllRounds {
			closed = append(closed, Closed{name, slot.Major})
		} else {
			signed = append(signed, Slot{name, slot.Major, slot.Minor, hash})
		}
	}
	return signed, closed
}

// record returns the marks of a document that has passed Check.
func (doc *Document) record() *signing.Record {
	r := new(signing.Record)
	for _, c := range doc.Closed {
		kind, _ := kindOf(c.Kind)
		r.Close(kind, c.Through)
	}
	for _, s := range slices.SortedFunc(slices.Values(doc.Signed), func(a, b Slot) int {
		return cmp.Compare(a.Major, b.Major)
	}) {
		kind, _ := kindOf(s.Kind)
		r.Add(signing.Slot{Kind: kind, Major: s.Major, Minor: s.Minor}, s.Hash)
	}
	if doc.LastATX != nil { // the signed bytes of one from a checkpoint are not known
		r.Extend(wire.EpochID(doc.LastATX.PublishEpoch), wire.Hash32{})
	}
	return r
}

// SetPostRules records the PoST parameters with which another program has run the identity.
func (doc *Document) SetPostRules(n *network.Params) {
	doc.Backup, _ = json.Marshal(journal.Rules{PostRules: atx.PostRules(n)}) // it has only text
}

// Encode returns the file of a document that another program's records were collected in. Like that of an export, it
// has only the highest slots.
func (doc *Document) Encode(n *network.Params, exported time.Time) ([]byte, error) {
	if err := doc.Check(); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrDocument, err)
	}
	out, genesis := *doc, n.Genesis.ID()
	out.SetPostRules(n)
	out.Version, out.Network, out.Exported = version, hex.EncodeToString(genesis[:]), exported.UTC()
	out.Signed, out.Closed = slotsOf(doc.record())
	return json.Marshal(&out)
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

// parse decodes a document and requires that all of it is known: a record that was skipped would
// leave a slot unguarded.
func parse(raw, genesis []byte) (*Document, error) {
	var doc Document
	d := json.NewDecoder(bytes.NewReader(raw))
	d.DisallowUnknownFields()
	if err := d.Decode(&doc); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrDocument, err)
	}
	if doc.Version != version {
		return nil, fmt.Errorf("%w: version %d, expected %d", ErrDocument, doc.Version, version)
	}
	if doc.Network != hex.EncodeToString(genesis) {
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
	for i := range doc.Closed {
		if _, ok := kindOf(doc.Closed[i].Kind); !ok {
			return fmt.Errorf("kind %q of closed slots", doc.Closed[i].Kind)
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
