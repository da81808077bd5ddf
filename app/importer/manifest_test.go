package importer_test

import (
	"encoding/json"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/importer"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestPack_KeepsScheduleAndSize(t *testing.T) {
	o := newOld(t)
	o.local("post", map[string]any{
		"post_nonce": 3, "post_indices": []byte{1}, "post_pow": 4, "num_units": 4, "commit_atx": b32(5), "vrf_nonce": 1,
	})
	previous := o.publish(4).ID()
	o.local("challenge", map[string]any{"epoch": 5, "sequence": 8, "prev_atx": previous[:], "pos_atx": b32(6)})
	old := &importer.OldSettings{Network: &o.params, Schedules: schedule.Only(&o.params)}
	late := schedule.Schedule{Name: "late", PoetParams: o.params.Poet}
	late.PhaseShift = 50 * time.Second
	o.local("poet_registration", map[string]any{
		"hash": b32(7), "address": "poet", "round_id": "5", "round_end": late.Calendar(&o.params).RoundEnds(5).Unix(),
	})
	i := o.plan(4*time.Minute+55*time.Second, false)
	_, err := i.Pack(old)
	require.ErrorIs(t, err, importer.ErrSchedule, "an earlier phase would cost an epoch")

	old.Schedules.All, old.Coinbase = append(old.Schedules.All, late), wire.Address{9: 1}
	p, err := i.Pack(old)
	require.NoError(t, err)
	require.Equal(t, "phase-50s", p.Schedule)
	require.EqualValues(t, 2, p.Units, "its data has shrunk since the initial proof")
}

func TestPack_RequestsNoDataForAKeyWhoseDataWasNotFound(t *testing.T) {
	o := newOld(t)
	knownUnits := func() uint32 {
		old := &importer.OldSettings{Network: &o.params, Schedules: schedule.Only(&o.params)}
		p, err := o.plan(4*time.Minute+35*time.Second, false).Pack(old)
		require.NoError(t, err)
		raw, err := (&importer.Manifest{Storage: new(importer.Storage), Identities: []importer.Packed{p}}).Encode()
		require.NoError(t, err)
		require.Equal(t, p.Units > 0, strings.Contains(string(raw), `"units"`), "units in a resource request data")
		require.Equal(t, p.Units, p.KnownUnits())
		p.Units = max(p.Units, 1) // as in a file of 0.4.0
		return p.KnownUnits()
	}
	require.Zero(t, knownUnits())
	o.publish(4)
	require.EqualValues(t, 2, knownUnits())
}

func TestManifest_MarksWhatMustBeKept(t *testing.T) {
	raw, err := (&importer.Manifest{
		Storage:    &importer.Storage{Disks: []importer.Disk{{Name: "d1"}}},
		Identities: []importer.Packed{{Name: "a", Key: signing.NewKey([32]byte{1})}},
	}).Encode()
	require.NoError(t, err)
	var list struct {
		Items []struct {
			Kind     string
			Metadata struct{ Annotations map[string]string }
		}
	}
	require.NoError(t, json.Unmarshal(raw, &list))
	var kept []string
	for _, item := range list.Items {
		if maps.Equal(item.Metadata.Annotations, keyfile.KeepAnnotations()) {
			kept = append(kept, item.Kind)
		}
	}
	require.Equal(t, []string{"PersistentVolume", "PersistentVolumeClaim", "Secret", "Secret"}, kept)
}

func FuzzUnpack(f *testing.F) {
	packed := []importer.Packed{{Name: "a", Key: signing.NewKey([32]byte{1}), Records: []byte("{}"), Units: 4}}
	raw, err := (&importer.Manifest{Storage: new(importer.Storage), Identities: packed}).Encode()
	require.NoError(f, err)
	back, err := importer.Unpack(raw)
	require.NoError(f, err)
	require.Equal(f, packed, back)
	f.Add(raw)
	f.Fuzz(func(t *testing.T, raw []byte) {
		all, _ := importer.Unpack(raw)
		for _, p := range all {
			require.NotEmpty(t, p.Records)
		}
	})
}
