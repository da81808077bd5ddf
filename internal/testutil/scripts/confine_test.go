package scripts

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestConfine_HidesOtherProgramsExceptFromTheToolchain(t *testing.T) {
	r := newRepository(t, "confine")
	r.write("installed/protoc", "#!/bin/sh\necho found\n")
	r.write("installed/gcc", "#!/bin/sh\nprotoc\n")
	r.env = []string{"PATH=" + filepath.Join(r.dir, "installed") + ":" + os.Getenv("PATH")}
	confined := filepath.Join(r.dir, "confined")
	for range 2 { // the second call finds the files of the first
		r.succeeds("scripts/confine", confined)
	}

	r.env = []string{"PATH=" + confined}
	require.Contains(t, r.fails("sh", "-c", "protoc"), "not found")
	require.Equal(t, "FOUND", r.succeeds("sh", "-c", "gcc | tr a-z A-Z"))
}
