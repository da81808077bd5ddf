package literal

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
)

// ErrAmbiguous is returned for a value that has two readings.
var ErrAmbiguous = errors.New("ambiguous")

var (
	size = regexp.MustCompile(`^([0-9.,]+)[\s\p{Zs}]*([A-Za-z]*)$`)
	// A decimal comma occurs only once, so these commas separate thousands.
	thousands = regexp.MustCompile(`^[1-9]\d{0,2}(,\d{3}){2,}$`)
	bits      = regexp.MustCompile(`^[KMGTPE]i?b$`)
)

// Size parses a number of bytes, such as 1.5GiB, 100 MB or 4096.
func Size(text string) (uint64, error) {
	text = strings.TrimSpace(text)
	parts := size.FindStringSubmatch(text)
	bytes, err := humanize.ParseBytes(text)
	if parts == nil || err != nil {
		return 0, fmt.Errorf("%.40q is not a size such as 100MB or 1.5GiB", text)
	}
	number := parts[1]
	unit := parts[2]
	ambiguous := func(one, other string) error {
		return fmt.Errorf("%.40q is %w; write %.40s or %.40s", text, ErrAmbiguous, one, other)
	}
	switch {
	case strings.Contains(number, ",") && !thousands.MatchString(number):
		withPoint := strings.NewReplacer(".", "", ",", ".").Replace(text)
		return 0, ambiguous(withPoint, strings.ReplaceAll(text, ",", ""))
	case bits.MatchString(unit):
		return 0, fmt.Errorf("%.40q is %w, because b often means bits; write bytes, such as %sB",
			text, ErrAmbiguous, strings.TrimSuffix(text, "b"))
	case len(unit) == 1 && !strings.EqualFold(unit, "B"):
		prefix := number + strings.ToUpper(unit)
		return 0, ambiguous(prefix+"B", prefix+"iB")
	case len(unit) <= 1 && strings.Contains(number, "."):
		return 0, fmt.Errorf("%.40q is not a whole number of bytes; add a unit such as MB", text)
	}
	return bytes, nil
}

// Rate parses bytes per second: a Size, optionally followed by /s.
func Rate(text string) (uint64, error) {
	return Size(strings.TrimSuffix(strings.TrimSpace(text), "/s"))
}

var timestamp = regexp.MustCompile(
	`^(\d{4}-\d\d-\d\d)[Tt ](\d\d:\d\d)(:\d\d(?:[.,]\d+)?)? ?(?:([Zz]|UTC)|([+-]\d\d)(?::?(\d\d))?(?: [A-Z]{3,5})?)?$`)

// Time parses a time with its zone, in RFC 3339 or as date, git and Postgres print it: with a space for T, without
// seconds, or with a zone such as +0000, +02 or UTC.
func Time(text string) (time.Time, error) {
	text = strings.TrimSpace(text)
	parts := timestamp.FindStringSubmatch(text)
	if parts == nil {
		return time.Parse(time.RFC3339, text)
	}
	local := parts[1] + "T" + parts[2] + cmp.Or(parts[3], ":00")
	switch utc, hours := parts[4], parts[5]; {
	case utc != "":
		return time.Parse(time.RFC3339, local+"Z")
	case hours != "":
		return time.Parse(time.RFC3339, local+hours+":"+cmp.Or(parts[6], "00"))
	}
	return time.Time{}, fmt.Errorf("%.60q is %w without a time zone; write %.40sZ for UTC, "+
		"or add an offset such as +02:00", text, ErrAmbiguous, local)
}

var leadingZero = regexp.MustCompile(`^([+-]?)0[0_]*([1-9][0-9_]*)$`)

// CheckOctal refuses an integer with a leading zero, which Go and YAML read as octal and people as decimal. It accepts
// all other texts, and the numbers up to 07, which have one reading.
func CheckOctal(text string) error {
	parts := leadingZero.FindStringSubmatch(text)
	if parts == nil {
		return nil
	}
	sign := parts[1]
	digits := strings.ReplaceAll(parts[2], "_", "")
	octal, err := strconv.ParseUint(digits, 8, 64)
	switch {
	case err != nil:
		return fmt.Errorf("%.40s is %w, because a leading zero means octal; write %.40s",
			text, ErrAmbiguous, sign+digits)
	case len(digits) > 1:
		return fmt.Errorf("%.40s is %w, because a leading zero means octal; write %s for the decimal reading, "+
			"or %s%d for the octal one", text, ErrAmbiguous, sign+digits, sign, octal)
	}
	return nil
}

// CheckFlag applies CheckOctal to the value of a flag, if pflag's name for its type is that of integers.
func CheckFlag(name, typeName, value string) error {
	if !strings.HasPrefix(strings.TrimPrefix(typeName, "u"), "int") {
		return nil
	}
	if err := CheckOctal(value); err != nil {
		return fmt.Errorf("--%s: %w", name, err)
	}
	return nil
}
