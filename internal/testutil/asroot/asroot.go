package asroot

import (
	"os"
	"strings"
	"testing"
)

// Require fails the test unless its name says that it needs root, and it runs as root.
func Require(tb testing.TB) {
	tb.Helper()
	if name, _, _ := strings.Cut(tb.Name(), "/"); !strings.HasSuffix(name, "_AsRoot") {
		tb.Fatalf("%s needs root, so its name must end in _AsRoot", name)
	}
	if os.Geteuid() != 0 {
		tb.Fatal("run this test as root, or leave it out with -skip _AsRoot")
	}
}
