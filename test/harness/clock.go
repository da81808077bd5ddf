package harness

import (
	"debug/elf"
	_ "embed"
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

//go:embed testdata/wrongclock.c
var wrongClockSource string

// WrongClock returns an entry of the environment with which the wall clock of the program is ahead by some whole
// seconds, or behind if shift is negative. Its Postgres keeps the right time. It needs a C compiler.
func WrongClock(t *testing.T, shift time.Duration) string {
	t.Helper()
	library := filepath.Join(t.TempDir(), "wrongclock.so")
	cc := exec.Command("cc", "-O2", "-shared", "-fPIC", "-Wl,-z,now", "-o", library,
		fmt.Sprintf("-DSHIFT_SECONDS=%d", shift/time.Second),
		fmt.Sprintf("-DCLOCK_VARIABLE=%#x", addressOf(t, "runtime.vdsoClockgettimeSym")),
		fmt.Sprintf("-DPROGRAM=%q", Program(t)), "-x", "c", "-")
	cc.Stdin = strings.NewReader(wrongClockSource)
	OutputOf(t, cc)
	return "LD_PRELOAD=" + library
}

// ClockAt returns the time of the process with an HTTP listener at an address, in whole seconds.
func ClockAt(t *testing.T, address string) time.Time {
	t.Helper()
	reply, err := (&http.Client{Timeout: 10 * time.Second}).Get("http://" + address + "/healthz")
	require.NoError(t, err)
	defer reply.Body.Close()
	now, err := http.ParseTime(reply.Header.Get("Date"))
	require.NoError(t, err)
	return now
}

// addressOf returns the address of a variable in the program.
func addressOf(t *testing.T, variable string) uint64 {
	t.Helper()
	file, err := elf.Open(Program(t))
	require.NoError(t, err)
	defer file.Close()
	require.Equal(t, elf.ET_EXEC, file.Type, "the program must have fixed addresses")
	symbols, err := file.Symbols()
	require.NoError(t, err)
	at := slices.IndexFunc(symbols, func(s elf.Symbol) bool { return s.Name == variable })
	require.NotEqual(t, -1, at, "the program lacks the symbol %s", variable)
	return symbols[at].Value
}
