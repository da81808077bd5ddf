package testnet

import "github.com/prometheus/procfs"

// stat is what a process uses.
type stat struct {
	memory int64
	// cpu is the CPU time of the process in seconds.
	cpu float64
}

// readStat returns zeros if the process is gone.
func readStat(pid int) stat {
	var s procfs.ProcStat
	if p, err := procfs.NewProc(pid); err == nil {
		s, _ = p.Stat()
	}
	return stat{memory: int64(s.ResidentMemory()), cpu: s.CPUTime()}
}
