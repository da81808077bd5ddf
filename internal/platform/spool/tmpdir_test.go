package spool

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/leaktest"
)

func TestMain(m *testing.M) { leaktest.Main(m) }

func TestFile_WithoutTMPDIR(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir()+"/gone")
	var f File
	defer f.Close()
	_, err := f.Write([]byte{1})
	require.NoError(t, err)
}
