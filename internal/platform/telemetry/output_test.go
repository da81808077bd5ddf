package telemetry

import (
	"bufio"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"
)

func TestOutput_WritesAllLinesInOrder(t *testing.T) {
	var written, expected strings.Builder
	out := NewOutput(&written)
	for i := range 1000 {
		fmt.Fprintln(io.MultiWriter(out, &expected), "line", i)
	}
	require.True(t, out.Flush())
	require.Equal(t, expected.String(), written.String())
}

func TestOutput_DropsAndCountsWhileNobodyReads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const size, excess = 1024, 7
		reader, pipe := io.Pipe()
		out := NewOutput(pipe)
		droppedBefore := testutil.ToFloat64(DroppedLines())
		began := time.Now()
		for range outputLimit/size + excess {
			fmt.Fprintln(out, strings.Repeat("x", size-1))
		}
		require.Zero(t, time.Since(began), "no line waits")
		require.EqualValues(t, excess, testutil.ToFloat64(DroppedLines())-droppedBefore)
		require.False(t, out.Flush())
		require.Equal(t, flushTimeout, time.Since(began))

		lines := bufio.NewScanner(reader)
		for range outputLimit / size {
			require.True(t, lines.Scan())
		}
		synctest.Wait()
		fmt.Fprintln(out, "the reader is back")
		require.True(t, lines.Scan())
		require.Equal(t, "the reader is back", lines.Text())
	})
}
