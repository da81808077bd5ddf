package confinetest

import (
	"errors"
	"runtime"
	"testing"
	"unsafe"

	"github.com/prometheus/procfs"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

// DenyWriteExecute does what systemd's MemoryDenyWriteExecute=yes does on Linux 6.3 or later.
func DenyWriteExecute(t *testing.T) {
	t.Helper()
	err := unix.Prctl(unix.PR_SET_MDWE, unix.PR_MDWE_REFUSE_EXEC_GAIN, 0, 0, 0)
	if errors.Is(err, unix.EINVAL) {
		t.Skip("this kernel has no PR_SET_MDWE")
	}
	require.NoError(t, err)
}

// Offsets in struct seccomp_data, on a little-endian processor.
const (
	callOffset           = 0
	thirdArgumentOffset  = 32
	fourthArgumentOffset = 40
)

// DenyProtection installs a seccomp filter with which mprotect fails if it is asked for all these bits. With
// PROT_EXEC and EPERM, that is the rule of MemoryDenyWriteExecute=yes on older kernels.
func DenyProtection(t *testing.T, bits uint32, failure unix.Errno) {
	t.Helper()
	intercept(t, unix.SYS_MPROTECT, thirdArgumentOffset, bits, unix.SECCOMP_RET_ERRNO|uint32(failure))
}

// ForbidHugePages kills this process, or a child, when it maps huge pages. A cgroup that allows none kills it a moment
// later, when it uses them, but only on a machine that has reserved some.
func ForbidHugePages(t *testing.T) {
	t.Helper()
	Limit(t, unix.RLIMIT_CORE, 0)
	intercept(t, unix.SYS_MMAP, fourthArgumentOffset, unix.MAP_HUGETLB, unix.SECCOMP_RET_KILL_PROCESS)
}

// intercept installs a seccomp filter for the system calls that have all these bits in one argument.
func intercept(t *testing.T, call, argumentOffset, bits, action uint32) {
	t.Helper()
	const (
		load    = unix.BPF_LD | unix.BPF_W | unix.BPF_ABS
		mask    = unix.BPF_ALU | unix.BPF_AND | unix.BPF_K
		ifEqual = unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K
		finish  = unix.BPF_RET | unix.BPF_K
	)
	filter := []unix.SockFilter{
		{Code: load, K: callOffset},
		{Code: ifEqual, K: call, Jf: 4},
		{Code: load, K: argumentOffset},
		{Code: mask, K: bits},
		{Code: ifEqual, K: bits, Jf: 1},
		{Code: finish, K: action},
		{Code: finish, K: unix.SECCOMP_RET_ALLOW},
	}
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	runtime.LockOSThread() // the filter needs the flag of the same thread
	defer runtime.UnlockOSThread()
	require.NoError(t, unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0))
	_, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, unix.SECCOMP_FILTER_FLAG_TSYNC,
		uintptr(unsafe.Pointer(&program)))
	require.Zero(t, errno)
}

// LimitAddressSpace lets the process map that many more bytes, as ulimit -v does.
func LimitAddressSpace(t *testing.T, more uint64) {
	t.Helper()
	process, err := procfs.Self()
	require.NoError(t, err)
	status, err := process.NewStatus()
	require.NoError(t, err)
	Limit(t, unix.RLIMIT_AS, status.VmSize+more)
}

// Limit sets the soft and the hard limit of a resource.
func Limit(t *testing.T, resource int, limit uint64) {
	t.Helper()
	require.NoError(t, unix.Setrlimit(resource, &unix.Rlimit{Cur: limit, Max: limit}))
}
