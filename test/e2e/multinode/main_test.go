package multinode

import (
	"fmt"
	"os"
	"testing"
)

// TestMain runs the tests, or the attackers of TestAttacked.
func TestMain(m *testing.M) {
	if order := os.Getenv("ATTACK"); order != "" {
		if err := attackFrom(order); err != nil {
			_, _ = fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	m.Run()
}
