package payout

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/textfile"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/rewards"
)

const (
	// maxTitleRows is the most rows that can precede the header.
	maxTitleRows = 100
	maxRowErrors = 10
)

var (
	addressHeader = regexp.MustCompile(`(?i)^(address|recipient|to|coinbase)$`)
	amountHeader  = regexp.MustCompile(`(?i)^amount(?:[ _-]*(?:in )?[(\[]?(smh|smidge)[)\]]?)?$`)
	totalLabel    = regexp.MustCompile(`(?i)^((grand )?total|sum):?$`)
	wholeNumber   = regexp.MustCompile(`^\d+$`)
	fraction      = regexp.MustCompile(`(?i)^\d+ ?(smh|smidge)?$`)

	// These also match damaged addresses, and those of other networks.
	addressCell = regexp.MustCompile(`^\w+1\w{30,}$`)
	addressPart = regexp.MustCompile(`1\w{30}`)

	errTwoColumns = errors.New("several columns could be the address or the amount; rename one")
	errNoHeader   = errors.New(`expected a header with the columns "address" and "amount_smh", ` +
		"or only rows with an address and an amount such as 1.5SMH")
)

// ReadCSV reads the rows of a file as spreadsheets save it. hrp is the prefix of the network's addresses. The error has
// a [RowError] for each of the first rows with a mistake.
//
// The header names one column address, recipient, to or coinbase, and one column amount, with the unit smh or
// smidge unless each cell has one. Other columns are ignored. A file without a header has only those two columns.
func ReadCSV(r io.Reader, hrp string) ([]Row, error) {
	raw, err := textfile.ReadFrom(r, "the rows", textfile.Large)
	if err != nil {
		return nil, err
	}
	text := strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(raw))
	for _, delimiter := range ",;\t" {
		t := &table{Reader: csv.NewReader(strings.NewReader(text)), hrp: hrp}
		t.Comma = delimiter
		t.FieldsPerRecord = -1
		t.TrimLeadingSpace = delimiter != '\t'
		switch found, err := t.findColumns(text); {
		case err != nil:
			return nil, err
		case found:
			if err := t.readLines(); err != nil {
				return nil, err
			}
			return t.rows()
		}
	}
	return nil, errNoHeader
}

// table reads a file with one delimiter.
type table struct {
	*csv.Reader
	hrp string
	// address and amount are positions of columns, and width is their number.
	address, amount, width int
	unit                   string
	// lines has the rows below the header.
	lines []line
	// fields is the number of the header's cells, with the empty ones. isRagged is set if a row has another number.
	fields   int
	isRagged bool
}

// line is a row that is not empty, without the empty cells at its end.
type line struct {
	number int
	cells  []string
	// fields also counts the empty cells.
	fields int
}

func (l line) cell(position int) string {
	if position >= len(l.cells) {
		return ""
	}
	return l.cells[position]
}

func (t *table) next() (line, error) {
	for {
		cells, err := t.Read()
		if err != nil {
			return line{}, err
		}
		fields := len(cells)
		for i := range cells {
			cells[i] = strings.TrimSpace(cells[i])
		}
		for len(cells) > 0 && cells[len(cells)-1] == "" {
			cells = cells[:len(cells)-1]
		}
		if len(cells) > 0 {
			number, _ := t.FieldPos(0)
			return line{number: number, cells: cells, fields: fields}, nil
		}
	}
}

// findColumns reads up to the header, or up to the first row of a file without one.
func (t *table) findColumns(text string) (found bool, _ error) {
	hasUnknownColumns := false
	for range maxTitleRows {
		skipped := text[:t.InputOffset()]
		l, err := t.next()
		if errors.Is(err, io.EOF) {
			break
		}
		has := func(pattern *regexp.Regexp) bool { return slices.ContainsFunc(l.cells, pattern.MatchString) }
		switch {
		case err != nil: // a title with quotes, or a file with another delimiter
		case has(addressHeader) && has(amountHeader):
			return true, t.readHeader(l)
		case has(addressCell): // what precedes it must not be a damaged payment
			t.address, t.amount, t.width = 0, 1, 2
			t.lines = []line{l}
			return len(l.cells) > 1 && !hasUnknownColumns && !addressPart.MatchString(skipped), nil
		case len(l.cells) > 1:
			hasUnknownColumns = true
		}
	}
	return false, nil
}

func (t *table) readHeader(l line) error {
	t.width, t.fields = len(l.cells), l.fields
	t.address = slices.IndexFunc(l.cells, addressHeader.MatchString)
	t.amount = slices.IndexFunc(l.cells, amountHeader.MatchString)
	t.unit = strings.ToLower(amountHeader.FindStringSubmatch(l.cells[t.amount])[1])
	if slices.ContainsFunc(l.cells[t.address+1:], addressHeader.MatchString) ||
		slices.ContainsFunc(l.cells[t.amount+1:], amountHeader.MatchString) {
		return &RowError{Number: l.number, Err: errTwoColumns}
	}
	return nil
}

// readLines reads the rest of the file.
func (t *table) readLines() error {
	for {
		l, err := t.next()
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return err
		case len(t.lines) > MaxRows: // one more may be the total
			return fmt.Errorf("a batch has at most %d rows", MaxRows)
		}
		t.lines = append(t.lines, l)
		t.isRagged = t.isRagged || l.fields != t.fields
	}
}

// rows returns the payments in the lines.
func (t *table) rows() ([]Row, error) {
	var usual *numberFormat
	if t.Comma == ',' { // spreadsheets with a decimal comma use another delimiter
		usual = decimalPoint
	}
	cells := slicesx.Map(t.lines, func(l *line) string { return l.cell(t.amount) })
	amounts := amountColumn{unit: t.unit, format: commonFormat(cells, usual)}
	var rows []Row
	var sum uint64
	var mistakes []error
	for i, l := range t.lines {
		var row Row
		var err error
		if i == len(t.lines)-1 && t.isTotal(l) {
			if len(mistakes) == 0 {
				err = checkTotal(amounts, l.cell(t.amount), sum)
			}
		} else if row, err = t.row(l, amounts); err == nil {
			rows = append(rows, row)
			sum += row.Amount
		}
		if err != nil && len(mistakes) < maxRowErrors {
			mistakes = append(mistakes, &RowError{Number: l.number, Err: err})
		}
	}
	if len(mistakes) > 0 {
		return nil, errors.Join(mistakes...)
	}
	return rows, nil
}

func (t *table) isTotal(l line) bool {
	to := l.cell(t.address)
	return totalLabel.MatchString(to) || to == "" && slices.ContainsFunc(l.cells, totalLabel.MatchString)
}

func checkTotal(amounts amountColumn, cell string, sum uint64) error {
	total, err := amounts.parse(cell)
	if err == nil && total != sum {
		return fmt.Errorf("the total is %s, but the rows add up to %s", rewards.Coins(total), rewards.Coins(sum))
	}
	return err
}

func (t *table) row(l line, amounts amountColumn) (row Row, err error) {
	row.Number = l.number
	if len(l.cells) > t.width {
		return row, fmt.Errorf("%d cells, expected %d; a cell that contains %q needs quotes",
			len(l.cells), t.width, t.Comma)
	}
	// A spreadsheet gives each row the same number of cells, and puts quotes around an amount with a comma.
	whole, next := l.cell(t.amount), l.cell(t.amount+1)
	if t.Comma == ',' && t.isRagged && wholeNumber.MatchString(whole) && fraction.MatchString(next) {
		return row, fmt.Errorf("%.40s,%.40s could be one amount or two cells; write amounts with a decimal point, "+
			"and give each row as many cells as the header", whole, next)
	}
	hidesRows := func(cell string) bool { return strings.Contains(cell, "\n") && addressPart.MatchString(cell) }
	if slices.ContainsFunc(l.cells, hidesRows) {
		return row, errors.New("a quote makes the following lines, with their addresses, part of one cell")
	}
	switch row.To, err = address.Parse(t.hrp, l.cell(t.address)); {
	case errors.Is(err, address.ErrBech32): // its text suggests a checksum that would make a mistyped address valid
		return row, fmt.Errorf("%.80q is not an address, or has a typo", l.cell(t.address))
	case err != nil:
		return row, fmt.Errorf("address %.80q: %w", l.cell(t.address), err)
	}
	row.Amount, err = amounts.parse(l.cell(t.amount))
	return row, err
}
