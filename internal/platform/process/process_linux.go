package process

import (
	"os/exec"
	"syscall"
)

// killWithParent has a child end with this process. With its own group, Ctrl-C reaches only this process, which
// stops the others in order.
func killWithParent(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}
