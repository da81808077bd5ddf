//go:build history

package compatibility

import (
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// surface is what a release offers to its users or to its other processes, and what it requires of them.
type surface struct {
	offers map[string]bool
	// requires maps each requirement to the offer that it belongs to. A new offer may have any requirements.
	requires map[string]string
}

func newSurface() surface { return surface{make(map[string]bool), make(map[string]string)} }

// breaks lists what works with the surface before, but not with this one.
func (s surface) breaks(before surface) (found []string) {
	for _, offer := range slices.Sorted(maps.Keys(before.offers)) {
		if !s.offers[offer] {
			found = append(found, "gone: "+offer)
		}
	}
	for _, requirement := range slices.Sorted(maps.Keys(s.requires)) {
		if _, old := before.requires[requirement]; !old && before.offers[s.requires[requirement]] {
			found = append(found, "newly required: "+requirement)
		}
	}
	return found
}

func requireCompatible(t *testing.T, before, after surface) {
	t.Helper()
	require.NotEmpty(t, before.offers)
	for _, found := range after.breaks(before) {
		t.Errorf("%s; see docs/releasing.md", found)
	}
}
