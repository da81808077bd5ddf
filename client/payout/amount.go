package payout

import (
	"fmt"
	"regexp"
	"strings"
	"unicode"

	"github.com/smeshery/smeshery/client/coins"
)

// numberFormat is one way in which spreadsheets write numbers.
type numberFormat struct {
	decimalMark string
	pattern     *regexp.Regexp
}

var (
	decimalPoint = &numberFormat{".", regexp.MustCompile(`^(\d*|[1-9]\d{0,2}([,'’\p{Zs}]\d{3})+)(\.\d+)?$`)}
	decimalComma = &numberFormat{",", regexp.MustCompile(`^(\d*|[1-9]\d{0,2}([.'’\p{Zs}]\d{3})+)(,\d+)?$`)}
)

// plain returns a number of this format with a decimal point, and without the marks between its groups of digits.
func (f *numberFormat) plain(number string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case unicode.IsDigit(r):
			return r
		case string(r) == f.decimalMark:
			return '.'
		}
		return -1
	}, number)
}

// splitUnit separates an amount's number from its unit, which may be missing.
func splitUnit(cell string) (number, unit string) {
	number = strings.TrimRightFunc(cell, unicode.IsLetter)
	return strings.TrimSpace(number), strings.ToLower(cell[len(number):])
}

// onlyFormat returns the format of an amount, or nil if it fits both or none.
func onlyFormat(cell string) *numberFormat {
	number, _ := splitUnit(cell)
	switch fitsPoint := decimalPoint.pattern.MatchString(number); {
	case fitsPoint == decimalComma.pattern.MatchString(number):
		return nil
	case fitsPoint:
		return decimalPoint
	}
	return decimalComma
}

// amountColumn reads the amounts of one file.
type amountColumn struct {
	// unit is that of the header; empty if it has none.
	unit string
	// format is nil if the file does not show it, or has both.
	format *numberFormat
}

// commonFormat returns the format that all amounts fit, given that of a file without any sign of one.
func commonFormat(cells []string, usual *numberFormat) *numberFormat {
	var found *numberFormat
	for _, cell := range cells {
		switch format := onlyFormat(cell); {
		case format == nil:
		case found != nil && format != found:
			return nil
		default:
			found = format
		}
	}
	if found == nil {
		return usual
	}
	return found
}

// parse returns an amount in smidge.
func (c amountColumn) parse(cell string) (uint64, error) {
	number, unit := splitUnit(cell)
	switch {
	case number == "" || !decimalPoint.pattern.MatchString(number) && !decimalComma.pattern.MatchString(number):
		return 0, fmt.Errorf("%w %.40q; expected a number such as 1.5, without a sign or an exponent", ErrAmount, cell)
	case unit == "" && c.unit == "":
		return 0, fmt.Errorf("%w: %.40s has no unit; name the column amount_smh or amount_smidge", ErrAmount, number)
	case unit == "":
		unit = c.unit
	case c.unit != "" && unit != c.unit:
		return 0, fmt.Errorf("%w: %.40q is in a column of %s", ErrAmount, cell, c.unit)
	}
	plain, err := c.plain(number, unit)
	if err != nil {
		return 0, err
	}
	amount, err := coins.ParseAmount(plain + unit)
	if err != nil {
		return 0, fmt.Errorf("%w %.40q; expected SMH with at most nine decimals, or whole smidge", ErrAmount, cell)
	}
	return amount, nil
}

// plain is numberFormat.plain for a number that may fit both formats, such as 1,234.
func (c amountColumn) plain(number, unit string) (string, error) {
	if format := onlyFormat(number); format != nil {
		return format.plain(number), nil
	}
	whole := decimalPoint.plain(strings.ReplaceAll(number, ".", ""))
	switch isSmidge := unit == "smidge"; {
	case !strings.ContainsAny(number, ".,"), isSmidge && !strings.HasSuffix(number, "000"): // smidge has no fractions
		return whole, nil
	case isSmidge:
		return "", fmt.Errorf("%w: %s is ambiguous; write it without the mark", ErrAmount, number)
	case c.format != nil && strings.Contains(number, c.format.decimalMark):
		// Only the smaller reading is ever taken from other rows, because the larger one pays 1,000 times as much.
		return c.format.plain(number), nil
	}
	return "", fmt.Errorf("%w: %s is ambiguous; write %s0 for a fraction, or else %s", ErrAmount, number, number, whole)
}
