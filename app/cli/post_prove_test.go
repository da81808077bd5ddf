package cli

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/post/postdata"
)

func TestBar_ShowsProofsOfWorkThenBytes(t *testing.T) {
	var out bytes.Buffer
	b := newBar(&env{stderr: &out, terminal: true})
	for _, p := range []postdata.Pass{
		{End: 32}, {End: 32, Solved: 1}, {End: 32, Solved: 2},
		{End: 32, Solved: 2, Scanned: 16}, {End: 32, Solved: 2, Scanned: 64},
		{Start: 32, End: 64}, {Start: 32, End: 64, Solved: 2, Scanned: 32},
	} {
		b.showPass(p, 64)
	}
	b.close()
	require.Contains(t, out.String(), "proofs of work for nonces 0 to 31 [##########..........]  50% 1/2")
	require.Contains(t, out.String(), "reading for nonces 0 to 31 [####################] 100% 64 B/64 B")
	require.Contains(t, out.String(), "reading for nonces 32 to 63 [##########..........]  50% 32 B/64 B")
}
