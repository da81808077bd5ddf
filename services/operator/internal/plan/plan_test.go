package plan

import (
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

var (
	opens = time.Unix(1_700_000_000, 0).UTC()
	gap   = Queue{Opens: opens, Closes: opens.Add(12 * time.Hour)}
)

func repeat(n int, j Job) []Job {
	jobs := slices.Repeat([]Job{j}, n)
	for i := range jobs {
		jobs[i].Identity += strconv.Itoa(i)
	}
	return jobs
}

func TestStart_Numbers(t *testing.T) {
	const takes = time.Hour - podStart
	full, free := Queue{KubernetesNode: "full"}, Queue{KubernetesNode: "free"}
	for name, c := range map[string]struct {
		at      time.Duration
		jobs    []Job
		started int
	}{
		"warm before the gap":      {-time.Minute, repeat(60, Job{Queue: gap, Takes: takes, Blocked: true}), 10},
		"more when late":           {3 * time.Hour, repeat(60, Job{Queue: gap, Takes: takes}), 20},
		"all in the second half":   {6 * time.Hour, repeat(60, Job{Queue: gap, Takes: takes}), 60},
		"all without measurements": {0, repeat(60, Job{Queue: gap}), 60},
		"none for a late PoET":     {7 * time.Hour, repeat(60, Job{Queue: gap, Blocked: true}), 0},
		"running workers count": {
			0, append(repeat(11, Job{Queue: gap, Takes: takes}), Job{Queue: gap, Takes: takes, Worker: Scheduled}), 1,
		},
		"blocked workers do not": {
			time.Minute, []Job{
				{Queue: gap, Takes: takes, Worker: Scheduled, Blocked: true}, {Queue: gap, Takes: takes},
			}, 1,
		},
		"a bounded backlog": {
			0, slices.Concat(repeat(99, Job{}), repeat(50, Job{Worker: Scheduled}),
				repeat(6, Job{Worker: Unscheduled})), backlog - 6,
		},
		"a full Kubernetes node": {
			0, append(repeat(99, Job{Queue: full, Worker: Unscheduled}), Job{Queue: full}, Job{Queue: free},
				Job{Queue: free}), 1,
		},
	} {
		require.Len(t, Start(opens.Add(c.at), c.jobs), c.started, name)
	}
}

func TestStart_UrgentFirst(t *testing.T) {
	expected := []Job{{Identity: "z", Queue: gap}, {Identity: "a-9"}, {Identity: "a-10"}}
	require.Equal(t, expected, Start(opens, []Job{expected[2], expected[1], expected[0]}))
}

// However wrong the measurements are, proofs that take less than half of the gap are in time.
func TestStart_MeetsDeadlines(t *testing.T) {
	minutes := rapid.Map(rapid.IntRange(0, 350), func(n int) time.Duration { return time.Duration(n) * time.Minute })
	rapid.Check(t, func(t *rapid.T) {
		jobs := repeat(rapid.IntRange(1, 50).Draw(t, "jobs"), Job{Queue: gap})
		for i := range jobs {
			jobs[i].Takes = minutes.Draw(t, "measured")
		}
		ends := make(map[string]time.Time)
		for now := opens; now.Before(gap.Closes); now = now.Add(5 * time.Minute) {
			for _, j := range Start(now, jobs) {
				jobs[slices.Index(jobs, j)].Worker = Scheduled
				ends[j.Identity] = now.Add(minutes.Draw(t, "real"))
			}
			jobs = slices.DeleteFunc(jobs, func(j Job) bool {
				return j.Worker == Scheduled && !ends[j.Identity].After(now)
			})
		}
		require.Empty(t, jobs)
	})
}
