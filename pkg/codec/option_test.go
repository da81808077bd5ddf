package codec

import (
	"io"
	"testing"

	"github.com/stretchr/testify/require"
)

// Other goroutines may read a value while it is encoded. After an error, a write shows without the race detector.
func TestOption_EncodingDoesNotChangeTheValue(t *testing.T) {
	v := new(uint64(7))
	(&Coder{err: io.ErrShortWrite}).OptionalCompact64(&v)
	require.Equal(t, new(uint64(7)), v)
}
