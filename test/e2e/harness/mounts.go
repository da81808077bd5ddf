package harness

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"syscall"
	"testing"
)

// inNamespace is set in the environment of the process that has its own mounts.
const inNamespace = "SMESHERYTEST_OWN_MOUNTS"

// MainWithOwnMounts is the TestMain of a package whose tests mount file systems.
func MainWithOwnMounts(m *testing.M) {
	if os.Getenv(inNamespace) != "" || os.Geteuid() != 0 { // without root, each test says that it needs root
		os.Exit(m.Run())
	}
	os.Exit(runInNamespace())
}

// runInNamespace runs the tests in another process, whose mounts end with it, also after a panic or a timeout.
func runInNamespace() (status int) {
	runtime.LockOSThread() // the kernel sends Pdeathsig when the thread ends that started the process
	cmd := exec.Command("/proc/self/exe", os.Args[1:]...)
	cmd.Env = append(os.Environ(), inNamespace+"=1")
	cmd.Stdout = os.Stdout
	cmd.Stderr = os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS, Pdeathsig: syscall.SIGKILL}
	err := cmd.Run()
	if err == nil {
		return 0
	}
	if _, testsFailed := errors.AsType[*exec.ExitError](err); !testsFailed {
		fmt.Fprintln(os.Stderr, "enter a mount namespace:", err)
	}
	return 1
}
