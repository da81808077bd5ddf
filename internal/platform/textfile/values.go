package textfile

import (
	"bytes"
	"errors"
	"fmt"
)

// ErrTooManyValues is returned by CheckValues.
var ErrTooManyValues = errors.New("too many values")

// CheckValues refuses JSON with more than limit values, before it is decoded. A size limit is not enough, because the
// three bytes of an empty object in a list become a whole struct. Commas in strings count too.
func CheckValues(text []byte, limit int) error {
	if bytes.Count(text, []byte(",")) >= limit {
		return fmt.Errorf("%w: the limit is %d", ErrTooManyValues, limit)
	}
	return nil
}
