package postgres

import (
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
)

// prepare sets the user and the process group of cmd. Unless it is detached, the kernel sends it
// the signal for a fast shutdown when this process ends.
func prepare(cmd *exec.Cmd, r runner, detached bool) {
	attr := &syscall.SysProcAttr{Setpgid: !detached, Setsid: detached}
	if !detached {
		attr.Pdeathsig = syscall.SIGINT
	}
	if r.dropsRoot {
		attr.Credential = &syscall.Credential{Uid: r.uid, Gid: r.gid, Groups: []uint32{r.gid}}
	}
	cmd.SysProcAttr = attr
}

// serverProcesses returns the processes of a server with dataDir, which is their working directory.
func serverProcesses(dataDir string) []int {
	dir, err := filepath.EvalSymlinks(dataDir)
	if err != nil {
		return nil
	}
	entries, err := os.ReadDir("/proc")
	if err != nil {
		return nil
	}
	var pids []int
	for _, e := range entries {
		pid, err := strconv.Atoi(e.Name())
		if err != nil {
			continue
		}
		proc := filepath.Join("/proc", e.Name())
		if cwd, err := os.Readlink(filepath.Join(proc, "cwd")); err != nil || cwd != dir {
			continue
		}
		comm, err := os.ReadFile(filepath.Join(proc, "comm"))
		if err == nil && strings.HasPrefix(string(comm), "postgres") {
			pids = append(pids, pid)
		}
	}
	return pids
}

// ownGroup leaves a prepared command in this session, with a process group of its own.
func ownGroup(cmd *exec.Cmd) {
	cmd.SysProcAttr.Setsid = false
	cmd.SysProcAttr.Setpgid = true
}
