package checkpoint

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"strconv"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Reasons to reject a file (spec 07 §11.2).
var (
	// ErrJSON: not JSON, or a value out of its type's range.
	ErrJSON = errors.New("not a readable checkpoint")
	// ErrSchema: members are missing or of another type.
	ErrSchema = errors.New("does not match the checkpoint schema")
	// ErrVersion: an unknown format.
	ErrVersion = errors.New("unknown checkpoint version")
	// ErrStore: an object occurs twice.
	ErrStore = errors.New("duplicate in checkpoint")
)

// batchBytes is about how many bytes of a file one Batch has.
const batchBytes = 4 << 20

// Read decodes a file for a restore at the given layer, which must not be 0, and passes its content to store in
// batches. The error is ErrJSON, ErrSchema or ErrVersion for the first fault in the file, or comes from in or store.
// The caller must then discard all batches.
//
// The caller must also find duplicates, which would take memory in proportion to the file here: it rejects an account
// or a married identity that occurs twice with ErrStore, and passes ATXs with the same id to Repeated.
func Read(in io.Reader, restore wire.LayerID, store func(*Batch) error) error {
	r := &reader{stream: newStream(in), layer: EffectiveGenesis(restore), store: store, batch: new(Batch)}
	err := r.object("root", ErrSchema, map[string]func() error{
		"command": func() error { _, err := r.text("command", ErrSchema); return err },
		"version": r.version, "data": r.data,
	}, "command", "version", "data")
	if err != nil {
		return err
	}
	if err := r.end(); err != nil {
		return err
	}
	return store(r.batch)
}

// reader is the state of Read.
type reader struct {
	*stream
	layer wire.LayerID
	store func(*Batch) error
	batch *Batch
	// stored is the offset up to which the file was passed to store.
	stored int64
	atxs   int
}

func (r *reader) version() error {
	version, err := r.text("version", ErrSchema)
	if err == nil && version != Version {
		err = fmt.Errorf("%w: %.100q", ErrVersion, version)
	}
	return err
}

// data reads the objects. The published schema only requires that accounts are present, and does not have marriages.
func (r *reader) data() error {
	return r.object("data", ErrSchema, map[string]func() error{
		"id":       func() error { _, err := r.text("id", ErrSchema); return err },
		"atxs":     func() error { return r.array("atxs", ErrSchema, r.item(r.atx)) },
		"accounts": func() error { return r.array("accounts", ErrJSON, r.item(r.account)) },
		"marriages": func() error {
			return r.members("marriages", ErrJSON, func(key string) error {
				id, err := strconv.ParseInt(key, 10, 64)
				if err != nil {
					return fmt.Errorf("%w: marriage id %.100q", ErrJSON, key)
				}
				return r.array("a marriage", ErrJSON, r.item(func(raw []byte) error { return r.marriage(id, raw) }))
			})
		},
	}, "id", "atxs", "accounts")
}

// item returns a function that adds the next value to the batch with add, and stores a full batch. add must
// validate the JSON.
func (r *reader) item(add func(raw []byte) error) func() error {
	return func() error {
		raw, err := r.next()
		if err != nil {
			return err
		}
		if err := add(raw); err != nil {
			return err
		}
		// An empty object is short in the file, but not in memory.
		items := len(r.batch.ATXs) + len(r.batch.Accounts) + len(r.batch.Marriages)
		if r.offset-r.stored < batchBytes && items < batchBytes/100 {
			return nil
		}
		full := r.batch
		r.batch = new(Batch)
		r.stored = r.offset
		return r.store(full)
	}
}

func (r *reader) atx(raw []byte) error {
	atx, ok := canonicalATX(raw)
	if !ok {
		var err error
		if atx, err = anyATX(raw, "atx "+strconv.Itoa(r.atxs)); err != nil {
			return err
		}
	}
	r.atxs++
	r.batch.ATXs = append(r.batch.ATXs, atx)
	return nil
}

// anyATX decodes an ATX in any notation.
func anyATX(raw []byte, where string) (ATX, error) {
	if !json.Valid(raw) {
		return ATX{}, fmt.Errorf("%w: %s", ErrJSON, where)
	}
	if err := checkATX(raw, where); err != nil {
		return ATX{}, err
	}
	var a atxJSON
	if err := json.Unmarshal(raw, &a); err != nil {
		return ATX{}, fmt.Errorf("%w: %s: %w", ErrJSON, where, err)
	}
	return a.restored(), nil
}

func (r *reader) account(raw []byte) error {
	var a accountJSON
	if err := json.Unmarshal(raw, &a); err != nil {
		return fmt.Errorf("%w: account: %w", ErrJSON, err)
	}
	r.batch.Accounts = append(r.batch.Accounts, a.restored(r.layer))
	return nil
}

// marriage rejects short byte strings, which crash go-spacemesh.
func (r *reader) marriage(id int64, raw []byte) error {
	var m marriageJSON
	if err := json.Unmarshal(raw, &m); err != nil {
		return fmt.Errorf("%w: marriage %d: %w", ErrJSON, id, err)
	}
	if len(m.ATX) < len(wire.ATXID{}) || len(m.Signature) < len(wire.EdSignature{}) {
		return fmt.Errorf("%w: marriage %d has a short atx or signature", ErrJSON, id)
	}
	r.batch.Marriages = append(r.batch.Marriages, Marriage{
		ID: id, ATX: wire.ATXID(m.ATX[:32]), Index: m.Index, Smesher: node(m.Signer),
		MarriedTo: node(m.Target), Signature: wire.EdSignature(m.Signature[:64]),
	})
	return nil
}

// Repeated validates an ATX that has the id of an earlier one of the file. It returns nil for the duplicate that
// go-spacemesh writes of a marriage ATX that is among the newest of its identity: that one is dropped.
func Repeated(first, again *ATX) error {
	switch {
	case !first.equalButMarriage(again):
		return fmt.Errorf("%w: atx %v", ErrStore, first.ID)
	case first.Marriage == again.Marriage:
		return violation(fmt.Sprintf("atx %v", first.ID), "distinctness")
	}
	return nil
}

func (a *ATX) equalButMarriage(b *ATX) bool {
	return a.ID == b.ID && a.PublishEpoch == b.PublishEpoch && a.Commitment == b.Commitment &&
		a.VRFNonce == b.VRFNonce && a.BaseTickHeight == b.BaseTickHeight && a.TickCount == b.TickCount &&
		a.Smesher == b.Smesher && a.Sequence == b.Sequence && a.Coinbase == b.Coinbase && a.NumUnits == b.NumUnits &&
		maps.Equal(a.Units, b.Units)
}
