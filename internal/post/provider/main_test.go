package provider

import (
	"os"
	"testing"
)

// TestMain has PoCL present the cores as two devices.
func TestMain(m *testing.M) {
	if err := os.Setenv("POCL_DEVICES", "pthread pthread"); err != nil {
		panic(err)
	}
	os.Exit(m.Run())
}
