package harness

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// recorder collects the errors of a test, instead of failing it.
type recorder struct {
	testing.TB
	errors []string
}

func (r *recorder) Errorf(format string, args ...any) {
	r.errors = append(r.errors, fmt.Sprintf(format, args...))
}

func TestStart_ProcessEndsWithItsTest(t *testing.T) {
	var p *Process
	t.Run("start", func(t *testing.T) { p = Start(t, exec.Command("tail", "-f", os.DevNull)) })
	require.True(t, p.exited())
	require.ErrorIs(t, p.Kill(), os.ErrProcessDone)
}

// The shell writes a file where the detector would.
func TestStart_ReportFailsTheTest(t *testing.T) {
	var r recorder
	t.Run("start", func(t *testing.T) {
		r.TB = t
		require.NoError(t, Start(&r, exec.Command("sh", "-c", `eval "$GORACE"; echo RACE >"$log_path.7"`)).Wait())
	})
	require.Equal(t, []string{"the race detector of process 7 reported:\nRACE\n"}, r.errors)
}

func TestBuild_DetectsRacesIfTheTestsDo(t *testing.T) {
	path, err := build(module+"/test", "./e2e/harness/testdata/racy")
	require.NoError(t, err)
	var r recorder
	t.Run("run", func(t *testing.T) {
		r.TB = t
		err = command(&r, path, nil).Run()
	})
	require.Equal(t, race, err != nil, "%v", err)
	require.Equal(t, race, strings.Contains(fmt.Sprint(r.errors), "WARNING: DATA RACE"), "%s", r.errors)
}
