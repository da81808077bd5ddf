package faults

import (
	"testing"

	"github.com/smeshery/smeshery/test/harness"
)

func TestMain(m *testing.M) { harness.MainWithOwnMounts(m) }
