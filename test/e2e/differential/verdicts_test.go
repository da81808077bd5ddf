package differential_test

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
)

// verdicts has the files of testdata, each of which maps the names of cases to verdicts.
type verdicts struct {
	// crashes are not sent to go-spacemesh, and for deviations Smeshery differs on purpose.
	crashes, deviations map[string]string

	mu       sync.Mutex
	recorded map[string]string
}

const recordingHead = "# The verdicts of go-spacemesh v1.7.6, written by -record. See ../doc.go.\n"

func loadVerdicts(t *testing.T) *verdicts {
	file := filepath.Join("testdata", strings.ToLower(strings.TrimPrefix(t.Name(), "Test"))+".txt")
	v := &verdicts{
		crashes: readVerdicts(t, "testdata/crashes.txt"), deviations: readVerdicts(t, "testdata/deviations.txt"),
		recorded: readVerdicts(t, file),
	}
	if *record {
		require.NotEmpty(t, *goSpacemesh, "-record needs -go-spacemesh")
		t.Cleanup(func() {
			text := []byte(recordingHead)
			for _, name := range slices.Sorted(maps.Keys(v.recorded)) {
				text = fmt.Appendf(text, "%s: %s\n", name, v.recorded[name])
			}
			require.NoError(t, os.WriteFile(file, text, 0o600))
		})
	}
	return v
}

func readVerdicts(t *testing.T, file string) map[string]string {
	raw, err := os.ReadFile(file)
	require.NoError(t, err)
	all := make(map[string]string)
	for line := range strings.Lines(string(raw)) {
		if name, verdict, ok := strings.Cut(strings.TrimSpace(line), ": "); ok && line[0] != '#' {
			all[name] = verdict
		}
	}
	return all
}

func (v *verdicts) record(name, verdict string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.recorded[name] = verdict
}

// differences compares the verdicts of some nodes with the expected ones.
func (v *verdicts) differences(name string, nodes []*node, got []string) (found []string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	for i, n := range nodes {
		want := cmp.Or(v.recorded[name], "nothing; record the case")
		if !n.upstream {
			want = cmp.Or(v.crashes[name], v.deviations[name], want)
		}
		if got[i] != want {
			found = append(found, fmt.Sprintf("%s has [%s], expected [%s]", n.name, got[i], want))
		}
	}
	return found
}
