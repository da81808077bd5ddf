package interop

import (
	"fmt"
	"time"

	"github.com/prometheus/procfs"
)

// stat has figures of a process.
type stat struct {
	parent int
	// cpu is the CPU time of the process in seconds, and ended the time of its children that have ended.
	cpu, ended float64
}

// processes has the processes of this machine by id.
type processes map[int]stat

func readProcesses() processes {
	const ticks = 100 // in a second, on all Linux systems
	all := make(processes)
	found, _ := procfs.AllProcs() // nodes only run on Linux
	for _, p := range found {
		if s, err := p.Stat(); err == nil {
			all[s.PID] = stat{parent: s.PPID, cpu: s.CPUTime(), ended: float64(s.CUTime+s.CSTime) / ticks}
		}
	}
	return all
}

// children returns the CPU time of all that a process has started, such as Postgres or a post-service.
func (all processes) children(pid int) float64 {
	sum := all[pid].ended
	for child, s := range all {
		if s.parent == pid && pid != 0 {
			sum += s.cpu + all.children(child)
		}
	}
	return sum
}

// times has the mean CPU time in seconds that the nodes of each kind had used at a moment.
type times struct {
	at                    time.Time
	smeshery, goSpacemesh cost
}

// cost is the CPU time of a node's own process, and of its children.
type cost struct{ own, children float64 }

// sampleTimes leaves out the first node, which runs the PoET.
func sampleTimes(nodes []member) times {
	all := readProcesses()
	sums := make(map[bool]cost)
	counts := make(map[bool]float64)
	for _, m := range nodes[1:] {
		pid := m.Process.PID()
		sum := sums[m.GoSpacemesh]
		sums[m.GoSpacemesh] = cost{sum.own + all[pid].cpu, sum.children + all.children(pid)}
		counts[m.GoSpacemesh]++
	}
	mean := func(goSpacemesh bool) cost {
		n := max(counts[goSpacemesh], 1)
		return cost{sums[goSpacemesh].own / n, sums[goSpacemesh].children / n}
	}
	return times{time.Now(), mean(false), mean(true)}
}

// period has what the nodes have used between two samples.
type period struct {
	length                time.Duration
	smeshery, goSpacemesh cost
}

func (t times) since(before times) period {
	return period{t.at.Sub(before.at), t.smeshery.since(before.smeshery), t.goSpacemesh.since(before.goSpacemesh)}
}

func (c cost) since(before cost) cost { return cost{c.own - before.own, c.children - before.children} }

func (c cost) total() float64 { return c.own + c.children }

func (p period) ratio() float64 { return p.smeshery.total() / p.goSpacemesh.total() }

func (p period) String() string {
	return fmt.Sprintf("in %s a Smeshery node used %.1f s (Postgres %.1f), go-spacemesh %.1f s (post-service %.1f): "+
		"%.2f times as much", p.length.Round(time.Second),
		p.smeshery.total(), p.smeshery.children, p.goSpacemesh.total(), p.goSpacemesh.children, p.ratio())
}
