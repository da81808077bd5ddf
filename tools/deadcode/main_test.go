package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func workspace(t *testing.T, source string) []string {
	t.Setenv("GOWORK", "off")
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "go.mod"), []byte("module "+module+"x\ngo 1.27\n"), 0o600))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "main.go"), []byte("package main\n"+source), 0o600))
	return []string{dir}
}

func TestCheck_ReportsUncalledFunctionsAndNeedlessExemptions(t *testing.T) {
	problems, err := check(t.Context(), workspace(t, `
type rule interface{ Valid() bool; Twin() bool }
type impl struct{}
func (impl) Valid() bool { return true }
func (impl) Twin() bool { return ofTwin() }
func ofTwin() bool { return true }
func exempt() { ofExempt() }
func ofExempt() {}
//export fromC
func fromC() {}
func main() { rule(impl{}).Valid() }
`), []string{"x.exempt", "x.main"})
	require.NoError(t, err)
	for i := range problems {
		problems[i], _, _ = strings.Cut(problems[i], ":")
	}
	require.Equal(t,
		[]string{"x.impl.Twin is in no program", "x.ofTwin is in no program", "x.main is not needed"}, problems)
}

func TestCheck_FailsForCodeThatDoesNotCompile(t *testing.T) {
	_, err := check(t.Context(), workspace(t, "func main() { absent() }"), nil)
	require.ErrorContains(t, err, "undefined: absent")
}
