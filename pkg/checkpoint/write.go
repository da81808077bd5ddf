package checkpoint

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"maps"
	"slices"
	"strconv"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Errors of Write (spec 07 §11.3).
var (
	ErrNoATXs       = errors.New("no atxs")
	ErrNoAccounts   = errors.New("no accounts at the snapshot layer")
	ErrNoCommitment = errors.New("identity without a commitment atx")
	ErrNoMarriage   = errors.New("marriage atx is not stored")
)

// Source has the rows of a database, from one consistent read.
type Source struct {
	// ATXs has all stored ATXs, ordered by smesher and then by publish epoch,
	// descending. Commitment is zero if a row has none.
	ATXs iter.Seq2[ATX, error]
	// Malicious reports whether there is a malfeasance proof against an identity.
	Malicious func(wire.NodeID) bool
	// Versions has the account versions at least up to the snapshot layer, ordered by
	// address and then by layer, ascending.
	Versions iter.Seq2[wire.Account, error]
	// Marriages has all rows, in any order.
	Marriages []Marriage
}

// Name returns the file name for a checkpoint of a layer.
func Name(layer wire.LayerID) string { return "snapshot-" + layer.String() }

// Write streams the checkpoint of a layer with the newest atxs ATXs of each identity.
// After an error the output must be discarded.
func Write(w io.Writer, layer wire.LayerID, atxs int, source Source) error {
	out := &writer{
		out: bufio.NewWriterSize(w, 1<<16), marriageATXs: map[wire.ATXID]*ATX{}, written: map[wire.ATXID]bool{},
	}
	for i := range source.Marriages {
		out.marriageATXs[source.Marriages[i].ATX] = nil
	}
	out.text(`{"command":`)
	out.value(command(layer, atxs))
	out.text(`,"version":`)
	out.value(Version)
	out.text(`,"data":{"id":`)
	out.value(Name(layer))
	out.text(`,"atxs":[`)
	if err := out.atxs(atxs, &source); err != nil {
		return fmt.Errorf("checkpoint of layer %v: %w", layer, err)
	}
	out.text(`],"accounts":[`)
	if err := out.accounts(layer, source.Versions); err != nil {
		return fmt.Errorf("checkpoint of layer %v: %w", layer, err)
	}
	out.text(`],"marriages":`)
	out.value(groupMarriages(source.Marriages))
	out.text("}}\n")
	return errors.Join(out.err, out.out.Flush())
}

// command returns the arguments of the checkpoint for the file's header, without zeros.
func command(layer wire.LayerID, atxs int) string {
	request, err := json.Marshal(struct {
		Layer uint32 `json:"snapshot_layer,omitempty"`
		ATXs  int    `json:"num_atxs,omitempty"`
	}{uint32(layer), atxs})
	if err != nil {
		panic(err) // two integers always marshal
	}
	return "grpcurl -plaintext -d '" + string(request) + "' 0.0.0.0:9093 spacemesh.v1.AdminService.CheckpointStream"
}

// writer writes elements and keeps the first error.
type writer struct {
	out *bufio.Writer
	err error
	// elements counts what was written to the current JSON array.
	elements int
	// marriageATXs has the ATXs to which marriages refer, once they were read.
	marriageATXs map[wire.ATXID]*ATX
	// written has the marriage ATXs that are in the file.
	written map[wire.ATXID]bool
}

func (w *writer) text(s string) {
	if w.err == nil {
		_, w.err = w.out.WriteString(s)
	}
}

func (w *writer) value(v any) {
	raw, err := json.Marshal(v)
	if w.err == nil {
		w.err = err
	}
	if w.err == nil {
		_, w.err = w.out.Write(raw)
	}
}

// element starts the next element of an array.
func (w *writer) element() {
	if w.elements > 0 {
		w.text(",")
	}
	w.elements++
}

func (w *writer) atx(a *ATX) {
	w.element()
	if w.err == nil {
		_, w.err = w.out.Write(appendATX(w.out.AvailableBuffer(), a))
	}
}

// atxs writes the newest perIdentity ATXs of each identity that is not malicious, and then the other ATXs to which
// marriages refer.
func (w *writer) atxs(perIdentity int, source *Source) error {
	w.elements = 0
	var identity []ATX
	found := false
	for atx, err := range source.ATXs {
		if err != nil {
			return err
		}
		found = true
		if len(identity) > 0 && identity[0].Smesher != atx.Smesher {
			if err := w.identity(identity, perIdentity, source); err != nil {
				return err
			}
			identity = identity[:0]
		}
		identity = append(identity, atx)
	}
	if !found {
		return ErrNoATXs
	}
	if err := w.identity(identity, perIdentity, source); err != nil {
		return err
	}
	return w.remainingMarriageATXs()
}

// identity writes the newest ATXs of one identity, which are sorted with the newest
// first, and stores those to which marriages refer.
func (w *writer) identity(atxs []ATX, perIdentity int, source *Source) error {
	newest := slices.IndexFunc(atxs, func(a ATX) bool { return !wire.IsZero(a.Commitment) })
	if newest < 0 {
		return fmt.Errorf("%w: %v", ErrNoCommitment, atxs[0].Smesher)
	}
	commitment := atxs[newest].Commitment
	for i := range atxs {
		if _, requested := w.marriageATXs[atxs[i].ID]; requested {
			atx := atxs[i]
			if wire.IsZero(atx.Commitment) {
				atx.Commitment = commitment
			}
			atx.Marriage = wire.ATXID{}
			w.marriageATXs[atx.ID] = &atx
		}
	}
	if source.Malicious(atxs[0].Smesher) {
		return nil
	}
	for i := range atxs[:min(perIdentity, len(atxs))] {
		atxs[i].Commitment = commitment
		if w.marriageATXs[atxs[i].ID] != nil {
			w.written[atxs[i].ID] = true
		}
		w.atx(&atxs[i])
	}
	return w.err
}

// remainingMarriageATXs appends the marriage ATXs that are not among the newest.
func (w *writer) remainingMarriageATXs() error {
	for _, id := range slices.SortedFunc(maps.Keys(w.marriageATXs), wire.Compare[wire.ATXID]) {
		atx := w.marriageATXs[id]
		if atx == nil {
			return fmt.Errorf("%w: %v", ErrNoMarriage, id)
		}
		if !w.written[id] {
			w.atx(atx)
		}
	}
	return w.err
}

func (w *writer) accounts(layer wire.LayerID, versions iter.Seq2[wire.Account, error]) error {
	w.elements = 0
	var last wire.Account
	have := false
	flush := func() {
		if have {
			w.element()
			w.value(writtenAccount(&last))
		}
	}
	for version, err := range versions {
		switch {
		case err != nil:
			return err
		case w.err != nil:
			return w.err
		case version.Layer > layer:
			continue
		case have && version.Address != last.Address:
			flush()
		}
		last = version
		have = true
	}
	flush()
	if w.elements == 0 {
		return ErrNoAccounts
	}
	return w.err
}

func groupMarriages(rows []Marriage) map[string][]marriageJSON {
	out := map[string][]marriageJSON{}
	for i := range rows {
		m := &rows[i]
		id := strconv.FormatInt(m.ID, 10)
		out[id] = append(out[id], marriageJSON{
			ATX: m.ATX[:], Index: m.Index, Target: m.MarriedTo[:], Signer: m.Smesher[:], Signature: m.Signature[:],
		})
	}
	for _, group := range out {
		slices.SortStableFunc(group, func(a, b marriageJSON) int { return a.Index - b.Index })
	}
	return out
}
