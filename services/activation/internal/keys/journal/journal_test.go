package journal

import (
	"crypto/sha256"
	"fmt"
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

var id = wire.NodeID{1}

func signedIn(layer uint32) *signing.Record {
	r := signing.Generated()
	r.Add(signing.Slot{Kind: signing.SlotBallot, Major: layer}, wire.Hash32{1})
	return &r
}

func put(t *testing.T, j *Journal, layer uint32) {
	require.NoError(t, j.Update(t.Context(), func(tx *Tx) error { tx.Put(id, signedIn(layer)); return nil }))
}

func expect(t *testing.T, j *Journal, layer uint32, inPlace bool) {
	t.Helper()
	require.NoError(t, j.Update(t.Context(), func(tx *Tx) error {
		require.Equal(t, *signedIn(layer), tx.Get(id))
		require.Equal(t, inPlace, tx.InPlace())
		return nil
	}))
}

func generated(t *testing.T) (dir string, j *Journal) {
	dir = t.TempDir()
	j = New(dir)
	require.NoError(t, j.Generated(t.Context(), id))
	return dir, j
}

func TestJournal_ProcessesReadEachOther(t *testing.T) {
	dir, first := generated(t)
	second := New(dir)
	for layer := uint32(1); layer < 5; layer += 2 {
		put(t, first, layer)
		expect(t, second, layer, true)
		put(t, second, layer+1)
		expect(t, first, layer+1, true)
	}
}

// A crash leaves any beginning of a frame.
func TestJournal_IncompleteFrameLosesNothingElse(t *testing.T) {
	frame := records{id: signedIn(9)}.appendTo(nil)
	for _, size := range []int{1, frameStart, len(frame) - 1} {
		dir, j := generated(t)
		put(t, j, 1)
		f, err := os.OpenFile(j.path(), os.O_WRONLY|os.O_APPEND, 0)
		require.NoError(t, err)
		_, err = f.Write(frame[:size])
		require.NoError(t, err)
		require.NoError(t, f.Close())
		put(t, New(dir), 2)
		expect(t, j, 2, true)
		expect(t, New(dir), 2, true)
	}
}

// Such a file must not vouch for a database that was restored.
func TestJournal_NoticesADamagedFrame(t *testing.T) {
	dir, j := generated(t)
	put(t, j, 1)
	second, running := j.read.offset, New(dir)
	expect(t, running, 1, true)
	put(t, j, 2)
	put(t, j, 3)
	raw, err := os.ReadFile(j.path())
	require.NoError(t, err)
	clear(raw[second : second+frameStart])
	for _, torn := range [][]byte{nil, {0, 0, 1}} {
		require.NoError(t, os.WriteFile(j.path(), append(raw, torn...), 0o600))
		expect(t, New(dir), 1, false)
		expect(t, running, 1, false)
	}
}

func TestHasGap_SearchesTheFrameOfALargeFarm(t *testing.T) {
	all := records{}
	for n := range 10_000 {
		r, hash := signing.Generated(), sha256.Sum256([]byte{byte(n), byte(n >> 8)})
		for layer := range uint32(8) {
			r.Add(signing.Slot{Kind: signing.SlotBallot, Major: 300_000 + layer}, hash)
		}
		all[hash] = &r
	}
	frame := all.appendTo(nil)
	torn := frame[:len(frame)-9]
	require.False(t, hasFrameAfterDamage(torn))
	require.True(t, hasFrameAfterDamage(slices.Concat(torn, frame, torn)))
}

func TestJournal_NoticesThatItWasSetBack(t *testing.T) {
	dir, j := generated(t)
	put(t, j, 1)
	old, err := os.ReadFile(j.path())
	require.NoError(t, err)
	put(t, j, 3)
	require.NoError(t, os.WriteFile(j.path(), old, 0o600)) // the same inode
	put(t, New(dir), 2)                                    // and the same size
	expect(t, j, 3, false)
}

func TestJournal_OnlyAdoptPutsACopyInPlace(t *testing.T) {
	dir, original := generated(t)
	put(t, original, 1)
	copied := t.TempDir()
	require.NoError(t, os.CopyFS(copied, os.DirFS(dir)))
	require.NoError(t, New(copied).Generated(t.Context(), wire.NodeID{2}))
	j := New(copied)
	expect(t, j, 1, false)
	require.NoError(t, j.Update(t.Context(), func(tx *Tx) error { tx.Adopt(); return nil }))
	expect(t, New(copied), 1, true)
	require.NotEqual(t, original.header.Stamp, j.header.Stamp)
}

func TestJournal_DoesNotGrowWithTime(t *testing.T) {
	dir, j := generated(t)
	const identities, layers = 1000, 80
	for layer := range uint32(layers) {
		require.NoError(t, j.Update(t.Context(), func(tx *Tx) error {
			for i := range identities {
				tx.Put(wire.NodeID{byte(i), byte(i >> 8)}, signedIn(layer))
			}
			return nil
		}))
	}
	info, err := os.Stat(j.path())
	require.NoError(t, err)
	require.Less(t, info.Size(), int64(identities*layers*entryStart))
	expect(t, New(dir), layers-1, true)
}

func TestJournal_RefusesAnotherFormat(t *testing.T) {
	for name, text := range map[string]string{
		"later version": fmt.Sprintf(`{"version":%d}`, formatVersion+1),
		"older version": fmt.Sprintf(`{"version":%d}`, formatVersion-1),
		"unknown field": fmt.Sprintf(`{"version":%d,"halted":true}`, formatVersion),
		"no version":    `{}`,
	} {
		t.Run(name, func(t *testing.T) {
			dir, j := generated(t)
			content := appendFrame(nil, []byte(text))
			require.NoError(t, os.WriteFile(j.path(), content, 0o600))
			require.ErrorIs(t, New(dir).Generated(t.Context(), id), ErrVersion)
			require.ErrorIs(t, New(dir).CheckVersion(), ErrVersion)
			after, err := os.ReadFile(j.path())
			require.NoError(t, err)
			require.Equal(t, content, after)
		})
	}
}

func FuzzFrames(f *testing.F) {
	f.Add(records{id: signedIn(1)}.appendTo(nil)[frameStart:])
	f.Fuzz(func(t *testing.T, payload []byte) {
		_, _, _ = cutHeader(payload)
		found, again := records{}, records{}
		if _, err := found.readFrames(appendFrame(nil, payload)); err != nil {
			require.ErrorIs(t, err, signing.ErrRecord)
			return
		}
		rest, err := again.readFrames(found.appendTo(nil))
		require.NoError(t, err)
		require.Empty(t, rest)
		require.Equal(t, found, again)
	})
}
