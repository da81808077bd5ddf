package testnet

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// ticks is the unit of processor time in /proc: so many per second, on all Linux systems.
const ticks = 100

// stat has figures of /proc/PID/stat.
type stat struct {
	parent int
	memory int64
	// cpu is the processor time of the process in seconds, and ended that of its children that have ended.
	cpu, ended float64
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
	return stat{
		parent: int(number(1)), memory: number(21) * int64(os.Getpagesize()),
		cpu: float64(number(11)+number(12)) / ticks, ended: float64(number(13)+number(14)) / ticks,
	}
}

// processes has the processes of this machine by id.
type processes map[int]stat

func readProcesses() processes {
	all := make(processes)
	dirs, _ := filepath.Glob("/proc/[0-9]*") // the pattern is valid
	for _, dir := range dirs {
		if pid, err := strconv.Atoi(filepath.Base(dir)); err == nil {
			all[pid] = readStat(pid)
		}
	}
	return all
}

// children returns the processor time of all that a process has started, such as Postgres or a post-service.
func (all processes) children(pid int) float64 {
	sum := all[pid].ended
	for child, s := range all {
		if s.parent == pid && pid != 0 {
			sum += s.cpu + all.children(child)
		}
	}
	return sum
}

// times has the mean processor time in seconds that the nodes of each kind had used at a moment.
type times struct {
	at                    time.Time
	smeshery, goSpacemesh cost
}

// cost is the processor time of a node's own process, and of its children.
type cost struct{ own, children float64 }

// sampleTimes leaves out the first node, which runs the PoET.
func sampleTimes(nodes []*member) times {
	all, sums, counts := readProcesses(), make(map[bool]cost), make(map[bool]float64)
	for _, m := range nodes[1:] {
		pid, sum := m.process.PID(), sums[m.GoSpacemesh]
		sums[m.GoSpacemesh] = cost{sum.own + all[pid].cpu, sum.children + all.children(pid)}
		counts[m.GoSpacemesh]++
	}
	mean := func(goSpacemesh bool) cost {
		n := max(counts[goSpacemesh], 1)
		return cost{sums[goSpacemesh].own / n, sums[goSpacemesh].children / n}
	}
	return times{time.Now(), mean(false), mean(true)}
}

// since describes what the nodes have used since an earlier sample.
func (t times) since(before times) string {
	used := func(now, before cost) (all, children float64) {
		return now.own - before.own + now.children - before.children, now.children - before.children
	}
	smeshery, postgres := used(t.smeshery, before.smeshery)
	other, service := used(t.goSpacemesh, before.goSpacemesh)
	return fmt.Sprintf("in %s a Smeshery node used %.1f s (Postgres %.1f), go-spacemesh %.1f s (post-service %.1f): "+
		"%.2f times as much", t.at.Sub(before.at).Round(time.Second),
		smeshery, postgres, other, service, smeshery/other)
}
