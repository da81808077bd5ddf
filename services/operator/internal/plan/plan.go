package plan

import (
	"cmp"
	"slices"
	"time"
)

// Worker is the state of a job's pod.
type Worker uint8

// States.
const (
	None Worker = iota
	Unscheduled
	Scheduled
)

// Queue is what jobs have in common that wait for the same Kubernetes nodes until the same time.
type Queue struct {
	// Initialize is set for work that needs the pool's devices.
	Initialize bool
	// KubernetesNode is where the volume is; empty if it may be anywhere.
	KubernetesNode, StorageClass string
	// Opens and Closes are the cycle gap, in UTC; zero for work without a deadline.
	Opens, Closes time.Time
}

// Job is the work of one identity.
type Job struct {
	Identity string
	Queue
	Worker Worker
	// Blocked is set while a proof lacks its challenge or its data.
	Blocked bool
	// Takes is how long its proofs took before; 0 is unknown.
	Takes time.Duration
}

// GivesWay reports whether proofs may evict the worker: it initializes, or only waits for data.
func (j *Job) GivesWay() bool { return j.Initialize || j.Blocked && j.Closes.IsZero() }

// Stale reports whether a proof's challenge is so late that its worker should make room.
func (j *Job) Stale(now time.Time) bool {
	return j.Blocked && now.Sub(j.Opens) > j.Closes.Sub(j.Opens)/4
}

const (
	// podStart is allowed for scheduling a pod, mounting its volume and starting it.
	podStart = 30 * time.Second
	// backlog is how many pods wait for any Kubernetes node. They use a device as soon as it is free, and
	// make a cluster autoscaler add Kubernetes nodes.
	backlog = 16
)

// Start returns the jobs that need a new worker, the most urgent first.
func Start(now time.Time, jobs []Job) (start []Job) {
	queues := make(map[Queue][]Job)
	for _, j := range jobs {
		queues[j.Queue] = append(queues[j.Queue], j)
	}
	for q, jobs := range queues {
		slices.SortFunc(jobs, compare)
		if q.Closes.IsZero() {
			start = append(start, backlogOf(q, jobs)...)
		} else {
			start = append(start, proofsOf(now, q, jobs)...)
		}
	}
	slices.SortFunc(start, compare)
	return start
}

// compare puts long proofs first, so that none begins shortly before the end, and a-9 before a-10.
func compare(a, b Job) int {
	if a.Closes.IsZero() != b.Closes.IsZero() {
		return b.Closes.Compare(a.Closes)
	}
	return cmp.Or(a.Closes.Compare(b.Closes), cmp.Compare(b.Takes, a.Takes), len(a.Identity)-len(b.Identity),
		cmp.Compare(a.Identity, b.Identity))
}

// backlogOf adds pods until some do not fit.
func backlogOf(q Queue, jobs []Job) []Job {
	jobs = slices.DeleteFunc(jobs, func(j Job) bool { return j.Worker == Scheduled })
	if q.KubernetesNode != "" {
		return fill(jobs, 1)
	}
	return fill(jobs, backlog)
}

// proofsOf adds as many pods as finish in the first half of the gap. The second is for failures.
func proofsOf(now time.Time, q Queue, jobs []Job) []Job {
	left := q.Closes.Sub(q.Opens) / 2
	if now.After(q.Opens) {
		left -= now.Sub(q.Opens)
		jobs = slices.DeleteFunc(jobs, func(j Job) bool { return j.Blocked })
	}
	if left <= 0 {
		return fill(jobs, len(jobs))
	}
	var work time.Duration
	for _, j := range jobs {
		work += min(cmp.Or(j.Takes, left)+podStart, left)
	}
	return fill(jobs, int((work+left-1)/left))
}

// fill returns the first jobs without a worker, so that n have one.
func fill(jobs []Job, n int) []Job {
	all := len(jobs)
	jobs = slices.DeleteFunc(jobs, func(j Job) bool { return j.Worker != None })
	return jobs[:max(0, min(n, all)-(all-len(jobs)))]
}
