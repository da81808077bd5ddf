package opencl

import (
	"bytes"
	"cmp"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/zeebo/blake3"
	"pgregory.net/rapid"

	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/post"
)

// engine returns an engine on the first device; PoCL has one that uses the cores.
func engine(t testing.TB, opts Options) *Engine {
	t.Helper()
	if opts.Cache == "" {
		opts.Variant = cmp.Or(opts.Variant, untuned) // no measurement in the user's cache
	}
	devices, err := Devices()
	require.NoError(t, err)
	require.NotEmpty(t, devices)
	e, err := New(devices[0], opts)
	require.NoError(t, err)
	t.Cleanup(e.Close)
	return e
}

func TestLabels_Vectors(t *testing.T) {
	needs.OpenCL(t)
	e := engine(t, Options{})
	type label struct {
		Commitment vectors.Hex
		N          uint64 `json:"scrypt_n"`
		Index      vectors.Uint64
		Label16    vectors.Hex
	}
	vectors.Run(t, "post/labels", func(t *testing.T, c label) {
		out := make([]byte, post.LabelSize)
		_, err := e.Labels(post.LabelJob{Commitment: c.Commitment.Array32(), N: c.N, Start: uint64(c.Index)}, out)
		require.NoError(t, err)
		require.Equal(t, []byte(c.Label16), out)
	})
}

func TestLabelRanges_Vectors(t *testing.T) {
	needs.OpenCL(t)
	e := engine(t, Options{Variant: Variant{Gap: 2, Loop: Teams}})
	type labels struct {
		Commitment   vectors.Hex
		N            uint64 `json:"scrypt_n"`
		Start, Count vectors.Uint64
		Blake3       vectors.Hex
	}
	vectors.Run(t, "post/label_ranges", func(t *testing.T, c labels) {
		out := make([]byte, c.Count*post.LabelSize)
		_, err := e.Labels(post.LabelJob{Commitment: c.Commitment.Array32(), N: c.N, Start: uint64(c.Start)}, out)
		require.NoError(t, err)
		require.Equal(t, c.Blake3.Array32(), blake3.Sum256(out))
	})
}

func TestVRFSearch_Vectors(t *testing.T) {
	needs.OpenCL(t)
	e := engine(t, Options{})
	type search struct {
		Commitment vectors.Hex
		N          uint64 `json:"scrypt_n"`
		Start      vectors.Uint64
		End        vectors.Uint64 `json:"end_exclusive"`
		Difficulty vectors.Hex
		Found      bool
		Nonce      *vectors.Uint64
		Label32    vectors.Hex
	}
	vectors.Run(t, "post/vrf_search", func(t *testing.T, c search) {
		job := post.LabelJob{Commitment: c.Commitment.Array32(), N: c.N, Start: uint64(c.Start)}
		if c.Difficulty != nil {
			limit := c.Difficulty.Array32()
			job.Difficulty = &limit
		}
		found, err := e.Labels(job, make([]byte, (c.End-c.Start)*post.LabelSize))
		require.NoError(t, err)
		require.Equal(t, c.Found, found.Found)
		if c.Found {
			require.Equal(t, uint64(*c.Nonce), found.Nonce)
			require.Equal(t, c.Label32.Array32(), found.Limit)
		}
	})
}

// TestEngine_MatchesCPU compares labels and nonces with what the cores compute, for variants of
// the kernel and for ranges of one or many launches.
func TestEngine_MatchesCPU(t *testing.T) {
	needs.OpenCL(t)
	rapid.Check(t, matchesCPU(t))
}

func FuzzEngine_MatchesCPU(f *testing.F) {
	needs.OpenCL(f)
	f.Add(bytes.Repeat([]byte("long enough for all draws"), 16))
	f.Fuzz(rapid.MakeFuzz(matchesCPU(f)))
}

func matchesCPU(t testing.TB) func(*rapid.T) {
	all := []Variant{
		{Gap: 1, Loop: Lockstep}, {Gap: 3, Loop: Lockstep}, {Gap: 2, Loop: Plain}, {Gap: 5, Loop: Plain},
		{Gap: 2, Loop: Teams}, {Gap: 12, Loop: Teams},
	}
	engines := make(map[Variant]*Engine)
	for _, v := range all {
		engines[v] = engine(t, Options{Variant: v})
		// Compiling the kernel may take longer than the fuzzer allows for an input.
		_, err := engines[v].Labels(post.LabelJob{N: 64}, make([]byte, 500*post.LabelSize))
		require.NoError(t, err)
	}
	return func(t *rapid.T) {
		var limit [32]byte
		limit[0] = rapid.Byte().Draw(t, "difficulty")
		job := post.LabelJob{
			N: 1 << rapid.IntRange(1, 6).Draw(t, "log N"), Start: rapid.Uint64().Draw(t, "start"), Difficulty: &limit,
		}
		job.Commitment = blake3.Sum256([]byte{rapid.Byte().Draw(t, "commitment")})
		got := make([]byte, rapid.IntRange(0, 500).Draw(t, "count")*post.LabelSize)
		expected := make([]byte, len(got))
		search, err := engines[rapid.SampledFrom(all).Draw(t, "variant")].Labels(job, got)
		require.NoError(t, err)
		expectedSearch, err := cpu.New(2).Labels(job, expected)
		require.NoError(t, err)
		require.Equal(t, expected, got)
		require.Equal(t, expectedSearch, search)
	}
}

func TestEngine_RejectsInvalidCost(t *testing.T) {
	needs.OpenCL(t)
	_, err := engine(t, Options{}).Labels(post.LabelJob{N: 3}, make([]byte, 16))
	require.ErrorIs(t, err, post.ErrScryptParams)
}

func BenchmarkInitMainnet(b *testing.B) {
	for _, loop := range loops {
		b.Run(string(loop), func(b *testing.B) {
			e := engine(b, Options{Variant: Variant{Gap: 1, Loop: loop}})
			job, out := post.LabelJob{N: 8192, Difficulty: new([32]byte)}, make([]byte, 1024*post.LabelSize)
			_, err := e.Labels(job, out[:post.LabelSize]) // compiles the kernel
			require.NoError(b, err)
			for b.Loop() {
				_, err := e.Labels(job, out)
				require.NoError(b, err)
			}
			b.ReportMetric(float64(1024*b.N)/b.Elapsed().Seconds(), "labels/s")
		})
	}
}
