package contract_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
)

// Files of statements are plain SQL, so they cannot name the constant.
func TestWorkerTimeout_MatchesTheStatements(t *testing.T) {
	silence := regexp.MustCompile(`seen\)? [<>]=? clock\.\w+\(\) - interval '(\d+) s`)
	for _, dir := range []string{"../domain/read/activation", "../../services/activation/internal/scheduler/storage"} {
		files, err := filepath.Glob(dir + "/sql/*.sql")
		require.NoError(t, err)
		found := 0
		for _, file := range files {
			text, err := os.ReadFile(file)
			require.NoError(t, err)
			for _, m := range silence.FindAllStringSubmatch(string(text), -1) {
				require.Equal(t, fmt.Sprint(contract.WorkerTimeout.Seconds()), m[1], file)
				found++
			}
		}
		require.Positive(t, found, dir)
	}
}
