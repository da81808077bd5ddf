package signing

import (
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/smeshery/smeshery/pkg/wire"
)

func TestRecord_HasEveryGuardedKind(t *testing.T) {
	for _, kind := range Kinds() {
		require.Equal(t, Slot{Kind: kind}.Guarded(), int(kind) <= len(Record{}.kinds), kind)
	}
}

func TestRecord_HareSessionsOverlap(t *testing.T) {
	var r Record
	a, b := wire.Hash32{1}, wire.Hash32{2}
	for _, s := range []Slot{{SlotHare, 10, 0}, {SlotHare, 12, 0}, {SlotHare, 11, 3}, {SlotHare, 10, 9}} {
		require.Equal(t, Open, r.Check(s, a), s)
		r.Add(s, a)
		require.Equal(t, Repeat, r.Check(s, a), s)
		require.Equal(t, Conflict, r.Check(s, b), s)
	}
	require.Equal(t, Closed, r.Check(Slot{SlotHare, 10, 8}, a))
	r.Add(Slot{SlotHare, 13, 0}, a)
	r.Add(Slot{SlotHare, 14, 0}, a)
	require.Equal(t, Closed, r.Check(Slot{SlotHare, 10, 10}, a))
	require.Equal(t, Open, r.Check(Slot{SlotHare, 11, 4}, a))
}

func TestRecord_CloseVotesLeavesATXsOpen(t *testing.T) {
	var r Record
	r.CloseVotes(9, 2)
	for slot, verdict := range map[Slot]Verdict{
		{SlotATX, 2, 0}: Open, {SlotBallot, 9, 0}: Closed, {SlotBallot, 10, 0}: Open, {SlotProposal, 9, 0}: Closed,
		{SlotHare, 9, 77}: Closed, {SlotHare, 8, 0}: Closed, {SlotHare, 10, 0}: Open, {SlotCertify, 9, 0}: Closed,
		{SlotBeaconFirst, 2, 0}: Closed, {SlotBeaconFollowup, 2, 5}: Closed, {SlotBeaconFollowup, 3, 0}: Open,
	} {
		require.Equal(t, verdict, r.Check(slot, wire.Hash32{1}), slot)
	}
}

func randomSlot(t *rapid.T) (Slot, wire.Hash32) {
	return Slot{
		rapid.SampledFrom([]SlotKind{SlotATX, SlotHare}).Draw(t, "kind"),
		rapid.Uint32Range(0, 7).Draw(t, "major"), rapid.Uint32Range(0, 1).Draw(t, "minor"),
	}, wire.Hash32{rapid.ByteRange(1, 2).Draw(t, "bytes")}
}

func randomRecord(t *rapid.T) (r Record) {
	r.Enter(rapid.SampledFrom(Reasons()).Draw(t, "reason"), rapid.Int64Range(0, 3).Draw(t, "time"))
	for range rapid.IntRange(0, 9).Draw(t, "changes") {
		if slot, hash := randomSlot(t); rapid.IntRange(0, 5).Draw(t, "closes") == 0 {
			r.Close(slot.Kind, slot.Major)
		} else {
			r.Add(slot, hash)
		}
	}
	return r
}

func merged(a, b Record) Record { a.Merge(&b); return a }

func TestRecord_MergeInAnyOrder(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a, b, c := randomRecord(t), randomRecord(t), randomRecord(t)
		require.Equal(t, a, merged(a, a))
		require.Equal(t, merged(a, b), merged(b, a))
		require.Equal(t, merged(merged(a, b), c), merged(a, merged(b, c)))
		require.Equal(t, a.Reason == Malicious || b.Reason == Malicious, merged(a, b).Reason == Malicious)
	})
}

func TestRecord_MergePermitsOnlyWhatBothDo(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a, b := randomRecord(t), randomRecord(t)
		both := merged(a, b)
		permits := func(r *Record, s Slot, h wire.Hash32) bool { v := r.Check(s, h); return v == Open || v == Repeat }
		for range 30 {
			if slot, hash := randomSlot(t); permits(&both, slot, hash) {
				require.True(t, permits(&a, slot, hash) && permits(&b, slot, hash), slot)
			}
		}
	})
}

// The model keeps every signature. An older copy of the record changes nothing.
func TestRecord_OneMessageForEachSlot(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var r, older Record
		signed := make(map[Slot]wire.Hash32)
		for range 40 {
			slot, hash := randomSlot(t)
			if v := r.Check(slot, hash); v == Open || v == Repeat {
				before, ok := signed[slot]
				require.True(t, !ok || before == hash, slot)
				signed[slot] = hash
				r.Add(slot, hash)
			}
			require.Equal(t, r, merged(r, older))
			if rapid.Bool().Draw(t, "backup") {
				older = r
			}
		}
	})
}

func TestReason_ScansItsCode(t *testing.T) {
	for _, reason := range Reasons() {
		var got Reason
		require.NoError(t, got.Scan(reason.String()))
		require.Equal(t, reason, got)
		require.Equal(t, reason.State() == Active, reason.Message() == "")
	}
	require.ErrorIs(t, new(Reason).Scan("quarantined"), ErrRecord)
}

func FuzzDecodeRecord(f *testing.F) {
	var seed Record
	seed.CloseVotes(3, 1)
	seed.Add(Slot{SlotHare, 5, 2}, wire.Hash32{1})
	f.Add(uint8(1), seed.AppendMarks(nil))
	f.Fuzz(func(t *testing.T, reason uint8, encoded []byte) {
		r, err := DecodeRecord(Reason(reason), 7, encoded)
		if err != nil {
			require.ErrorIs(t, err, ErrRecord)
			return
		}
		again, err := DecodeRecord(r.Reason, r.Since, r.AppendMarks(nil))
		require.NoError(t, err)
		require.Equal(t, r, again)
	})
}
