//go:build cgo && !static

package randomx

import (
	"bytes"
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/smeshery/smeshery/internal/testutil/confinetest"
	"github.com/smeshery/smeshery/pkg/post"
)

var network = Config{Key: []byte(post.PowKey)}

// openedFlags returns the flags with which New has computed its known hash.
func openedFlags(t *testing.T, cfg Config) Flags {
	t.Helper()
	h, err := New(cfg)
	require.NoError(t, err)
	defer h.Close()
	return h.Flags()
}

func TestNew_InterpretsWithoutExecutableMemory(t *testing.T) {
	for name, restrict := range map[string]func(*testing.T){
		"prctl":   confinetest.DenyWriteExecute,
		"seccomp": func(t *testing.T) { confinetest.DenyProtection(t, unix.PROT_EXEC, unix.EPERM) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			confinetest.Run(t, nil, func() {
				restrict(t)
				require.Zero(t, openedFlags(t, network)&FlagJIT)
				warnings, err := network.Inspect()
				require.NoError(t, err)
				require.Len(t, warnings, 1)
				require.Contains(t, warnings[0], "remove MemoryDenyWriteExecute")
			})
		})
	}
}

func TestNew_CompilesWithoutWritableCode(t *testing.T) {
	t.Parallel()
	confinetest.Run(t, nil, func() {
		confinetest.DenyProtection(t, unix.PROT_WRITE|unix.PROT_EXEC, unix.EACCES)
		require.Equal(t, FlagJIT|FlagSecure, openedFlags(t, network)&(FlagJIT|FlagSecure))
		warnings, err := network.Inspect()
		require.NoError(t, err)
		require.Empty(t, warnings)
	})
}

func TestNew_CompilesWithoutHugePages(t *testing.T) {
	t.Parallel()
	if page, err := unix.Mmap(-1, 0, LightMemory, unix.PROT_READ, hugeMapping); err == nil {
		require.NoError(t, unix.Munmap(page))
		t.Skip("this machine has huge pages")
	}
	cfg := network
	cfg.LargePages = true
	require.Equal(t, FlagJIT, openedFlags(t, cfg)&(FlagJIT|FlagLargePages))
}

const hugeMapping = unix.MAP_PRIVATE | unix.MAP_ANONYMOUS | unix.MAP_HUGETLB

func TestLazy_SolvesInLightModeUnderAnRlimit(t *testing.T) {
	t.Parallel()
	confinetest.Run(t, nil, func() {
		confinetest.LimitAddressSpace(t, 2<<30)
		var log bytes.Buffer
		cfg := network
		cfg.Mode = Fast
		cfg.Log = slog.New(slog.NewTextHandler(&log, nil))
		warnings, err := cfg.Inspect()
		require.NoError(t, err)
		require.Len(t, warnings, 1)
		require.Contains(t, warnings[0], "light mode")

		l := NewLazy(cfg, 0)
		defer l.Close()
		_, err = l.Solve(t.Context(), post.PowTask{Difficulty: [32]byte{0xff}})
		require.NoError(t, err)
		require.Contains(t, log.String(), "using the slower light mode")
	})
}

func TestInspect_RefusesALimitBelowTheCache(t *testing.T) {
	t.Parallel()
	confinetest.Run(t, nil, func() {
		confinetest.LimitAddressSpace(t, LightMemory+1<<20)
		_, err := network.Inspect()
		require.ErrorIs(t, err, ErrMemory)
		require.ErrorContains(t, err, "raise the memory limit")
	})
}

func TestLoad_RefusesWhatIsNotRandomX(t *testing.T) {
	for name, reason := range map[string]string{
		"librandomx.so.999": "No such file",
		"libm.so.6":         "symbol randomx_get_flags is missing",
	} {
		_, err := load([]string{name})
		require.ErrorIs(t, err, ErrUnavailable)
		require.ErrorContains(t, err, reason)
	}
}

func TestInspect_RefusesADamagedLibrary(t *testing.T) {
	confinetest.Run(t, confinetest.ReplaceLibrary(t, []byte("damaged"), names()...), func() {
		_, err := network.Inspect()
		require.ErrorIs(t, err, ErrUnavailable)
	})
}

// Other coins build the library with a salt of their own.
func TestSelfTest_RefusesTheLibraryOfAnotherCoin(t *testing.T) {
	t.Parallel()
	_, err := loadOnce()
	require.NoError(t, err)
	library := confinetest.ReadLibrary(t, "librandomx")
	other := bytes.ReplaceAll(library, []byte("RandomX\x03"), []byte("RandomY\x03"))
	confinetest.Run(t, confinetest.ReplaceLibrary(t, other, names()...), func() {
		l := NewLazy(network, 0)
		defer l.Close()
		require.ErrorIs(t, l.SelfTest(), ErrOtherHashes)
		require.False(t, l.Open())
	})
}
