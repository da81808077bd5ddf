package importer

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/settings"
)

// Kubernetes would refuse the resource after the keys have been renamed.
func TestFindStorage_RefusesMoreDisksThanAWorkerHas(t *testing.T) {
	disks := slices.Repeat([]settings.Disk{{Path: t.TempDir()}}, maxDisks+1)
	_, err := FindStorage(t.Context(), nil, disks)
	require.ErrorContains(t, err, "--disk")
	_, err = FindStorage(t.Context(), nil, disks[1:])
	require.NoError(t, err)
}
