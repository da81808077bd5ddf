package opencl

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

func TestFit_MainnetLabels(t *testing.T) {
	const mib, gib = 1 << 20, 1 << 30
	large := Device{Kind: GPU, Memory: 24 * gib, MaxAlloc: 6 * gib, ComputeUnits: 128}
	got, err := large.fit(mib, 32)
	require.NoError(t, err)
	require.Equal(t, size{width: 5 * 128 * 32, share: 5760, buffers: 4}, got,
		"memory is the limit, and a buffer is too small")
	got, err = large.fit(128, 32)
	require.NoError(t, err)
	require.Equal(t, size{width: 128 * 2048, share: 128 * 2048, buffers: 1}, got)
	cores := Device{Kind: CPU, Memory: 16 * gib, MaxAlloc: 4 * gib, ComputeUnits: 2}
	got, err = cores.fit(mib, 8)
	require.NoError(t, err)
	require.Equal(t, size{width: 64, share: 64, buffers: 1}, got, "the memory of the host is for others")
	_, err = cores.fit(8*gib, 8)
	require.ErrorContains(t, err, "more than the device has")
}

func TestFit_StaysWithinDevice(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		d := Device{
			Kind:         rapid.SampledFrom([]Kind{CPU, GPU}).Draw(t, "kind"),
			Memory:       rapid.Uint64Range(1<<26, 1<<38).Draw(t, "memory"),
			ComputeUnits: rapid.Uint32Range(0, 300).Draw(t, "units"),
		}
		d.MaxAlloc = rapid.Uint64Range(d.Memory/8, d.Memory).Draw(t, "largest buffer")
		scratch := uint64(128) << rapid.IntRange(0, 13).Draw(t, "log states")
		local := uint64(1) << rapid.IntRange(0, 8).Draw(t, "log group")
		got, err := d.fit(scratch, local)
		if err != nil {
			require.Less(t, d.MaxAlloc-d.MaxAlloc/16, scratch*local)
			return
		}
		require.Positive(t, got.width)
		require.LessOrEqual(t, got.width, got.share*got.buffers)
		require.Greater(t, 2*got.width, got.share*got.buffers)
		require.Zero(t, got.width%local)
		step := (&driver{device: &d, size: got, local: local}).step(rapid.Uint64Range(1, 1<<24).Draw(t, "labels"))
		require.LessOrEqual(t, step, got.width)
		if wave := uint64(d.ComputeUnits) * local; wave > 0 && got.width >= wave {
			require.Zero(t, got.width%wave)
			require.Zero(t, step%wave)
		}
		require.Zero(t, got.share%local)
		require.LessOrEqual(t, got.buffers, uint64(maxBuffers))
		require.LessOrEqual(t, got.share*scratch, d.MaxAlloc)
		require.LessOrEqual(t, got.share*got.buffers*scratch, d.Memory)
	})
}

func TestLaunch_IsBoundedByTime(t *testing.T) {
	for perWave, waves := range map[time.Duration]uint64{time.Millisecond: 100, launchTime / 20: 20, time.Second: 1} {
		width, err := timely(64, 6400, func(width uint64) (time.Duration, error) {
			took := time.Duration(width/64) * perWave
			require.LessOrEqual(t, took, 2*launchTime)
			return took, nil
		})
		require.NoError(t, err)
		require.Equal(t, waves*64, width)
	}
}
