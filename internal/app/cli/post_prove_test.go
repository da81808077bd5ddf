package cli

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/engine/postdata"
)

func TestProvingBar_ShowsProofsOfWorkThenBytes(t *testing.T) {
	var out bytes.Buffer
	b := &provingBar{bar: newBar(&env{stderr: &out, terminal: true}, "", 0), size: 64}
	for _, p := range []postdata.Pass{
		{End: 32}, {End: 32, Solved: 1}, {End: 32, Solved: 2},
		{End: 32, Solved: 2, Scanned: 16}, {End: 32, Solved: 2, Scanned: 64},
		{Start: 32, End: 64}, {Start: 32, End: 64, Solved: 2, Scanned: 32},
	} {
		b.progress(p, 0)
	}
	b.done()
	require.Contains(t, out.String(), " 50.0 % of 2 proofs of work for nonces 0 to 31")
	require.Contains(t, out.String(), "100.0 % of 64 bytes for nonces 0 to 31")
	require.Contains(t, out.String(), " 50.0 % of 64 bytes for nonces 32 to 63")
}
