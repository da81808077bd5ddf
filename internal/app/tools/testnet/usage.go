package testnet

import (
	"bytes"
	"fmt"
	"os"
	"strconv"
	"strings"
)

// ticks is the unit of processor time in /proc: so many per second, on all Linux systems.
const ticks = 100

// stat has figures of /proc/PID/stat.
type stat struct {
	memory int64
	// cpu is the processor time of the process in seconds.
	cpu float64
}

// readStat returns zeros if the process is gone.
func readStat(pid int) stat {
	raw, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	_, rest, _ := bytes.Cut(raw, []byte(") "))
	fields := strings.Fields(string(rest))
	if len(fields) < 22 {
		return stat{}
	}
	number := func(i int) int64 {
		v, _ := strconv.ParseInt(fields[i], 10, 64)
		return v
	}
	return stat{memory: number(21) * int64(os.Getpagesize()), cpu: float64(number(11)+number(12)) / ticks}
}
