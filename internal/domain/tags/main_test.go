package tags

import (
	"testing"

	"github.com/smeshery/smeshery/internal/testutil/leaktest"
)

func TestMain(m *testing.M) { leaktest.Main(m) }
