package bench

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/procfs"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

// children returns all processes below this one: the processes of the node, and of Postgres.
func children() []procfs.ProcStat { return family(os.Getpid())[1:] }

// family returns a process, and then all below it.
func family(pid int) (found []procfs.ProcStat) {
	all, _ := procfs.AllProcs() // Run has checked that this is Linux
	byParent := make(map[int][]procfs.ProcStat)
	for _, p := range all {
		if s, err := p.Stat(); err == nil {
			byParent[s.PPID] = append(byParent[s.PPID], s)
			if s.PID == pid {
				found = append(found, s)
			}
		}
	}
	for i := 0; i < len(found); i++ {
		found = append(found, byParent[found[i].PID]...)
	}
	return found
}

// cpuTimes has CPU times by process id.
type cpuTimes map[int]time.Duration

// readCPUTimes returns the CPU times of the children. Sessions of Postgres that have ended count for their
// parent.
func readCPUTimes() cpuTimes { return timesOf(children()) }

func timesOf(processes []procfs.ProcStat) cpuTimes {
	const tick = 10 * time.Millisecond
	times := make(cpuTimes)
	for _, s := range processes {
		times[s.PID] = time.Duration(int(s.UTime+s.STime)+s.CUTime+s.CSTime) * tick
	}
	return times
}

// since returns what was used after an earlier reading. A process that has ended cancels what its parent has gained.
func (t cpuTimes) since(earlier cpuTimes) cpuTimes {
	used := maps.Clone(t)
	for pid, before := range earlier {
		used[pid] -= before
	}
	return used
}

func (t cpuTimes) sum() (sum time.Duration) {
	for _, used := range t {
		sum += used
	}
	return sum
}

// pss returns the proportional set size of a process in bytes, in which shared pages count once.
func pss(pid int) float64 {
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/smaps_rollup", pid)) // it may have exited
	_, value, _ := strings.Cut(string(text), "\nPss:")
	var kib float64
	_, _ = fmt.Sscan(value, &kib)
	return kib * 1024
}

// sample is the memory of the children at a time.
type sample struct {
	at            time.Time
	all, postgres float64
}

// meter records samples.
type meter struct {
	mu      sync.Mutex
	samples []sample
}

// run adds a sample each second, until ctx ends.
func (m *meter) run(ctx context.Context) {
	for actor.Sleep(ctx, time.Second) == nil {
		m.add()
	}
}

func (m *meter) add() sample {
	s := sample{at: time.Now()}
	for _, p := range children() {
		size := pss(p.PID)
		s.all += size
		if p.Comm == "postgres" {
			s.postgres += size
		}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.samples = append(m.samples, s)
	return s
}

// since returns the median and the largest sample from a time until now.
func (m *meter) since(from time.Time) (steady, peak sample) {
	m.add()
	m.mu.Lock()
	defer m.mu.Unlock()
	samples := slices.DeleteFunc(slices.Clone(m.samples), func(s sample) bool { return s.at.Before(from) })
	slices.SortFunc(samples, func(a, b sample) int { return int(a.all - b.all) })
	return samples[len(samples)/2], samples[len(samples)-1]
}

// repeats is the number of measurements of each program, where a result is their median.
const repeats = 3

// median returns the middle one of some values.
func median[T cmp.Ordered](all []T) T { return slices.Sorted(slices.Values(all))[len(all)/2] }
