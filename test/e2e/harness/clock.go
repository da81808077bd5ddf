package harness

import (
	"debug/elf"
	_ "embed"
	"encoding/binary"
	"fmt"
	"net/http"
	"os"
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

// Clock is the wall clock of the processes of the program that have Env in their environment. Their Postgres keeps the
// right time.
type Clock struct {
	Env   string
	t     *testing.T
	shift *os.File
}

// NewClock returns a clock that is right. It needs a C compiler.
func NewClock(t *testing.T) *Clock {
	t.Helper()
	dir := t.TempDir()
	shift, err := os.CreateTemp(dir, "shift")
	require.NoError(t, err)
	t.Cleanup(func() { _ = shift.Close() })
	library := filepath.Join(dir, "wrongclock.so")
	cc := exec.Command("cc", "-O2", "-shared", "-fPIC", "-Wl,-z,now", "-o", library,
		fmt.Sprintf("-DSHIFT_FILE=%q", shift.Name()),
		fmt.Sprintf("-DCLOCK_VARIABLE=%#x", addressOf(t, "runtime.vdsoClockgettimeSym")),
		fmt.Sprintf("-DPROGRAM=%q", Program(t)), "-x", "c", "-")
	cc.Stdin = strings.NewReader(wrongClockSource)
	OutputOf(t, cc)
	c := &Clock{Env: "LD_PRELOAD=" + library, t: t, shift: shift}
	c.Shift(0)
	return c
}

// Shift puts the clock ahead of the right time by some whole seconds, or behind it if they are negative.
func (c *Clock) Shift(by time.Duration) {
	c.t.Helper()
	_, err := c.shift.WriteAt(binary.NativeEndian.AppendUint64(nil, uint64(by/time.Second)), 0)
	require.NoError(c.t, err)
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
