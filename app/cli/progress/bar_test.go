package progress

import (
	"bytes"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/post/postdata"
)

func TestBar_ShowsNoSpeedOfZero(t *testing.T) {
	b := Bar{step: "epochs", done: 2, total: 1e6, began: time.Now().Add(-time.Minute)}
	require.NotContains(t, b.line(), "/s")
	b.done = 1e5
	require.Contains(t, b.line(), "/s")
}

func TestBar_ShowsProofsOfWorkThenBytes(t *testing.T) {
	var out bytes.Buffer
	b := NewBar(&terminal.UI{Stderr: &out, Live: true})
	for _, p := range []postdata.Pass{
		{End: 32}, {End: 32, Solved: 1}, {End: 32, Solved: 2},
		{End: 32, Solved: 2, Scanned: 16}, {End: 32, Solved: 2, Scanned: 64},
		{Start: 32, End: 64}, {Start: 32, End: 64, Solved: 2, Scanned: 32},
	} {
		b.ShowPass(p, 64)
	}
	b.Close()
	require.Contains(t, out.String(), "proofs of work for nonces 0 to 31 [##########..........]  50% 1/2")
	require.Contains(t, out.String(), "reading for nonces 0 to 31 [####################] 100% 64 B/64 B")
	require.Contains(t, out.String(), "reading for nonces 32 to 63 [##########..........]  50% 32 B/64 B")
}
