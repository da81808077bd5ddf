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

	"github.com/smeshery/smeshery/internal/domain/tags"
	"github.com/smeshery/smeshery/internal/platform/textfile"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Document has the slots that an identity signed in, and its progress to the next ATX.
type Document struct {
	Version  int         `json:"version"`
	Network  string      `json:"network"`
	Identity wire.NodeID `json:"identity"`
	Exported time.Time   `json:"exported"`
	Signed   []Slot      `json:"signed,omitempty"`
	Closed   []Closed    `json:"closed,omitempty"`
	// Stale is set in a backup: the identity went on signing, so the slots are true, but not complete.
	Stale bool `json:"stale,omitempty"`
	// LastATX is nil for an identity that has published none.
	LastATX  *LastATX  `json:"last_atx,omitempty"`
	Progress *Progress `json:"progress,omitempty"`
	// Backup is the file in which the identity's worker keeps its last ATX and its challenge. It is ahead of
	// Progress if the database was restored.
	Backup json.RawMessage `json:"backup,omitempty"`
	// Tags are merged with those that the importing node has.
	Tags tags.History `json:"tags,omitempty"`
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

// version of the documents. Documents of earlier versions may look complete without being so.
const version = 3

// maxValues limits the JSON values of a document. Each ATX of its chain has three.
const maxValues = 500_000

// Reasons to reject a document.
var (
	ErrDocument = errors.New("invalid signing records document")
	ErrNetwork  = errors.New("the records are for a different network")
	ErrStale    = errors.New("the records are from a backup, and lack later signatures; restore that backup instead")
)

// New returns a document without slots.
func New(n *network.Params, id wire.NodeID, exported time.Time) *Document {
	genesis := n.Genesis.ID()
	rules, _ := json.Marshal(Rules{PostRules: atx.PostRules(n)}) // it has only text
	return &Document{
		Version: version, Network: hex.EncodeToString(genesis[:]), Identity: id, Exported: exported.UTC(),
		Backup: rules,
	}
}

// Add records a signature.
func (doc *Document) Add(slot signing.Slot, hash wire.Hash32) {
	rule, _ := signing.RuleOf(slot.Kind)
	doc.Signed = append(doc.Signed, Slot{rule.Name, slot.Major, slot.Minor, hash})
}

// Close records that the identity may have signed in all slots of a kind, up to a layer or an epoch.
func (doc *Document) Close(kind signing.SlotKind, through uint32) {
	rule, _ := signing.RuleOf(kind)
	doc.Closed = append(doc.Closed, Closed{rule.Name, through})
}

// SetRecord replaces the slots by the marks of a record.
func (doc *Document) SetRecord(r *signing.Record) {
	doc.Signed = nil
	doc.Closed = nil
	for slot, hash := range r.Marks() {
		if slot.Minor == signing.AllRounds {
			doc.Close(slot.Kind, slot.Major)
		} else {
			doc.Add(slot, hash)
		}
	}
}

// Record returns the marks of a document that has passed Check.
func (doc *Document) Record() *signing.Record {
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

// Encode returns the file of a document. It has only the highest slots.
func (doc *Document) Encode() ([]byte, error) {
	if err := doc.CheckContent(); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrDocument, err)
	}
	out := *doc
	out.SetRecord(doc.Record())
	return json.Marshal(&out)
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
func Parse(raw []byte, n *network.Params) (*Document, error) {
	if err := textfile.CheckValues(raw, maxValues); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrDocument, err)
	}
	var doc Document
	d := json.NewDecoder(bytes.NewReader(raw))
	d.DisallowUnknownFields()
	if err := d.Decode(&doc); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrDocument, textfile.WithLine(raw, err))
	}
	if d.More() {
		return nil, fmt.Errorf("%w: more follows after line %d; expected one export in each file",
			ErrDocument, textfile.LineAt(raw, d.InputOffset()))
	}
	if err := doc.Check(n); err != nil {
		return nil, err
	}
	return &doc, nil
}

// Check reports why a document cannot be imported into a node of a network.
func (doc *Document) Check(n *network.Params) error {
	if doc.Version != version {
		return fmt.Errorf("%w: version %d, expected %d", ErrDocument, doc.Version, version)
	}
	if genesis := n.Genesis.ID(); doc.Network != hex.EncodeToString(genesis[:]) {
		return fmt.Errorf("%w: %q", ErrNetwork, doc.Network)
	}
	if err := doc.CheckContent(); err != nil {
		return fmt.Errorf("%w: %w", ErrDocument, err)
	}
	var rules Rules
	_ = json.Unmarshal(doc.Backup, &rules) // an identity that has no backup yet is bound to no rules
	if err := rules.Check(n); err != nil {
		return fmt.Errorf("%w: %w", ErrNetwork, err)
	}
	return nil
}

// CheckContent is the part of Check that needs no network.
func (doc *Document) CheckContent() error {
	if wire.IsZero(doc.Identity) {
		return errors.New("no identity")
	}
	for i := range doc.Signed {
		if _, ok := kindOf(doc.Signed[i].Kind); !ok {
			return fmt.Errorf("slot kind %q", doc.Signed[i].Kind)
		}
	}
	for i := range doc.Closed {
		if _, ok := kindOf(doc.Closed[i].Kind); !ok {
			return fmt.Errorf("closed slot kind %q", doc.Closed[i].Kind)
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
