package needs

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
)

// ending is a test that ends with a panic, whose value says how.
type ending struct{ testing.TB }

func (ending) Skipf(format string, args ...any)  { panic("skip: " + fmt.Sprintf(format, args...)) }
func (ending) Fatalf(format string, args ...any) { panic("fail: " + fmt.Sprintf(format, args...)) }

func TestMissing_SkipsUnlessTheVariableIsSet(t *testing.T) {
	test := func() { Missing(ending{t}, "a GPU") }
	t.Setenv(noSkip, "")
	require.PanicsWithValue(t, "skip: needs a GPU", test)
	t.Setenv(noSkip, "1")
	require.PanicsWithValue(t, "fail: needs a GPU, and SMESHERY_TEST_NO_SKIP is set", test)
}

func TestPrograms_NamesTheMissingOne(t *testing.T) {
	t.Setenv(noSkip, "")
	Programs(ending{t}, "sh")
	require.PanicsWithValue(t, "skip: needs the program absent", func() { Programs(ending{t}, "sh", "absent") })
}
