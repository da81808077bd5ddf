package payout

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/smeshery/smeshery/pkg/wire"
)

// MaxRows is the most rows that a batch can have.
const MaxRows = 100_000

// Row is one payment.
type Row struct {
	// Number names the row in errors and in the report. ReadCSV sets it to the row's line.
	Number int
	To     wire.Address
	// Amount is in smidge. A row with 0 needs no transaction.
	Amount uint64
}

// RowError is a mistake in one row.
type RowError struct {
	Number int
	Err    error
}

func (e *RowError) Error() string { return fmt.Sprintf("row %d: %v", e.Number, e.Err) }

// Unwrap returns the mistake.
func (e *RowError) Unwrap() error { return e.Err }

// rowKey identifies a row, wherever it is in its file.
type rowKey struct {
	Batch  string       `json:"batch"`
	To     wire.Address `json:"-"`
	Amount uint64       `json:"amount,string"`
	// Repeat counts the earlier rows with the same recipient and amount.
	Repeat int `json:"repeat,omitzero"`
}

// keyedRow is a row of a batch.
type keyedRow struct {
	rowKey
	number int
}

// rowSet has the rows of a batch.
type rowSet struct {
	// sorted is ordered by recipient and amount, so that a reordered file leads to the same transactions.
	sorted []keyedRow
	// totals has the sum of each recipient's rows.
	totals map[wire.Address]uint64
	keys   map[rowKey]bool
}

func newRowSet(batch string, rows []Row) (*rowSet, error) {
	if len(rows) == 0 || len(rows) > MaxRows {
		return nil, fmt.Errorf("a batch has 1 to %d rows, and this one has %d", MaxRows, len(rows))
	}
	rows = slices.Clone(rows)
	slices.SortStableFunc(rows, func(a, b Row) int {
		return cmp.Or(bytes.Compare(a.To[:], b.To[:]), cmp.Compare(a.Amount, b.Amount))
	})
	set := &rowSet{totals: make(map[wire.Address]uint64), keys: make(map[rowKey]bool)}
	var sum uint64
	for i, row := range rows {
		if row.Amount > math.MaxUint64-sum {
			return nil, &RowError{Number: row.Number, Err: errTotal}
		}
		sum += row.Amount
		key := rowKey{Batch: batch, To: row.To, Amount: row.Amount}
		if i > 0 && rows[i-1].To == row.To && rows[i-1].Amount == row.Amount {
			key.Repeat = set.sorted[i-1].Repeat + 1
		}
		set.sorted = append(set.sorted, keyedRow{rowKey: key, number: row.Number})
		set.totals[row.To] += row.Amount
		set.keys[key] = true
	}
	return set, nil
}
