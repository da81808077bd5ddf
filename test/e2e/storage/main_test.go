package storage

import (
	"testing"

	"github.com/smeshery/smeshery/test/e2e/harness"
)

func TestMain(m *testing.M) { harness.MainWithOwnMounts(m) }
