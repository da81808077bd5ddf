package monitor

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/internal/contract"
)

func TestFind_AcceptsAShortIDOnlyIfItIsUnique(t *testing.T) {
	v := newFarmView(healthy())
	v.identities[0].Id = "1a2b3c4d" + strings.Repeat("e", 56)
	v.identities[1].Id = "1a2b3c4d" + strings.Repeat("f", 56)
	for _, text := range []string{"1a2b3c4dff", "0x1A2B3C4DF", "1a2b3c4dff…", "1a2b3c4d…ffffff", "1a2b3c4d...ff"} {
		found, err := v.Find(text)
		require.NoError(t, err, text)
		require.Equal(t, "1.key", found.Name)
	}
	for text, code := range map[string]codes.Code{
		"1a2b3c4d": codes.InvalidArgument, "1a2b3c4": codes.NotFound, "1a2b3c4de…ff": codes.NotFound,
	} {
		_, err := v.Find(text)
		require.Equal(t, code, status.Code(err), text)
		_, err = v.FindAll([]string{text})
		require.Equal(t, code, status.Code(err), text)
	}
}

func TestFindDisk_AcceptsTheListedNameOfTheNodesOwnDisk(t *testing.T) {
	f := withData()
	f.disks[1].Place = contract.Place{Worker: contract.SoleProcess, Disk: f.disks[0].Place.Disk}
	for i := range 2 {
		found, err := newFarmView(f).FindDisk(placeOf(&f.disks[i]))
		require.NoError(t, err)
		require.Equal(t, f.disks[i].Name, found.Name)
	}
}
