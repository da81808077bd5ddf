package catchup

import (
	"bytes"
	"slices"
	"time"

	"github.com/smeshery/smeshery/pkg/wire"
)

// DownloadParams are the parameters of spec 08 §15.3, atx-sync.
type DownloadParams struct {
	InfoInterval  time.Duration // between requests for the epoch's list
	RetryInterval time.Duration // while there is no list
	RequestsLimit int           // attempts before an ATX is dropped
	Batch         int           // ATXs that the caller fetches at a time
}

// DownloadRow is the stored progress of a download.
type DownloadRow struct {
	LastSuccess       time.Time
	Total, Downloaded int
}

// DownloadChange has the changes to persist in one transaction.
type DownloadChange struct {
	Row DownloadRow
	// Tries has the new number of attempts by id; at the limit an id is deleted.
	Tries  map[wire.ATXID]int
	Delete []wire.ATXID
}

type progress struct {
	tries      int
	downloaded bool
}

// Download schedules the fetching of all ATXs that were published in one epoch (spec 08
// §8.4): it returns what to request and receives the results.
type Download struct {
	params    DownloadParams
	until     time.Time // older lists may lack ATXs
	immediate bool      // there is no list yet
	done      bool

	row     DownloadRow
	ids     map[wire.ATXID]progress
	changed map[wire.ATXID]struct{}
}

// NewDownload resumes a download from the persisted row, if there is one, and attempts
// by id. until is the time from which on lists are complete.
func NewDownload(params DownloadParams, until time.Time, row *DownloadRow, tries map[wire.ATXID]int) *Download {
	d := &Download{
		params: params, until: until,
		ids: make(map[wire.ATXID]progress, len(tries)), changed: map[wire.ATXID]struct{}{},
	}
	for id, n := range tries {
		d.ids[id] = progress{tries: n}
	}
	if row != nil {
		d.row = *row
	}
	d.immediate = len(tries) == 0 || row == nil || !row.LastSuccess.After(until)
	d.done = !d.immediate && row.Total == row.Downloaded
	return d
}

// Done reports whether all available ATXs are stored.
func (d *Download) Done() bool { return d.done }

// Len returns the number of listed ATXs.
func (d *Download) Len() int { return len(d.ids) }

// Wait returns the time before the next request for the list. The caller should vary it
// randomly by ±10 %, so that nodes do not send requests at the same time.
func (d *Download) Wait() time.Duration {
	if d.immediate {
		return d.params.RetryInterval
	}
	return d.params.InfoInterval
}

// Listed adds a peer's list. The attempts of known ids are reset.
func (d *Download) Listed(now time.Time, ids []wire.ATXID) {
	d.immediate, d.row.LastSuccess = false, now
	for _, id := range ids {
		p, known := d.ids[id]
		if known && p.tries == 0 {
			continue
		}
		p.tries = 0
		d.ids[id] = p
		d.changed[id] = struct{}{}
	}
}

// Next returns all ATXs to fetch, in order of the ids: an epoch has too many to search them for
// each batch. It is empty if the download is done or a new list is required first.
func (d *Download) Next(stored func(wire.ATXID) bool) []wire.ATXID {
	var open []wire.ATXID
	for id, p := range d.ids {
		switch {
		case p.downloaded:
		case stored(id):
			p.downloaded = true
			d.ids[id] = p
		case p.tries < d.params.RequestsLimit:
			open = append(open, id)
		}
	}
	if len(open) == 0 {
		d.done = d.row.LastSuccess.After(d.until)
		return nil
	}
	slices.SortFunc(open, func(a, b wire.ATXID) int { return bytes.Compare(a[:], b[:]) })
	return open
}

// Failed counts a failed attempt; a rejected ATX is dropped.
func (d *Download) Failed(id wire.ATXID, rejected bool) {
	p, known := d.ids[id]
	if !known {
		return
	}
	p.tries++
	if rejected {
		p.tries = d.params.RequestsLimit
	}
	d.ids[id] = p
	d.changed[id] = struct{}{}
}

// Persist returns the changes since the last call. Dropped ids are then removed, until
// a peer lists them again.
func (d *Download) Persist() DownloadChange {
	d.row.Total, d.row.Downloaded = len(d.ids), 0
	for _, p := range d.ids {
		if p.downloaded {
			d.row.Downloaded++
		}
	}
	change := DownloadChange{Row: d.row, Tries: map[wire.ATXID]int{}}
	for id := range d.changed {
		if p := d.ids[id]; p.tries < d.params.RequestsLimit {
			change.Tries[id] = p.tries
			continue
		}
		change.Delete = append(change.Delete, id)
		delete(d.ids, id)
	}
	slices.SortFunc(change.Delete, func(a, b wire.ATXID) int { return bytes.Compare(a[:], b[:]) })
	clear(d.changed)
	return change
}
