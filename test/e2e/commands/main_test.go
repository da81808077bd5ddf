package commands

import (
	"runtime"
	"testing"

	"github.com/smeshery/smeshery/app/cli"
)

// The cache of go test does not see the binary that the harness builds. With the same code linked into the tests, a
// change of a command runs them again.
func TestMain(m *testing.M) {
	runtime.KeepAlive(cli.Main)
	m.Run()
}
