package process

import (
	"os/exec"
	"syscall"
)

// bind has a child end with this process. With its own group, Ctrl-C reaches only this process, which
// stops the others in order.
func bind(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}
