package cpu

import "slices"

const (
	// trialJobs is the number of jobs for which each number of lanes is measured.
	trialJobs = 5
	// trialEvery is the number of jobs after which that is repeated: other work comes and goes.
	trialEvery = 1024
)

// laneTrial chooses between all lanes of a kernel and half of them. Half are faster where the scratch
// memory of all cores then fits the cache that they share, so it measures real jobs, with all workers.
type laneTrial struct {
	all    int
	jobs   int
	speeds [2][trialJobs]float64 // with all lanes, and with half
}

// lanes returns the number for the next job.
func (t *laneTrial) lanes() int {
	half := t.jobs%2 == 1
	if t.jobs >= 2*trialJobs {
		half = median(t.speeds[1]) > median(t.speeds[0])
	}
	if half {
		return max(t.all/2, 1)
	}
	return t.all
}

// record adds the speed of that job.
func (t *laneTrial) record(speed float64) {
	if t.jobs < 2*trialJobs {
		t.speeds[t.jobs%2][t.jobs/2] = speed
	}
	t.jobs = (t.jobs + 1) % trialEvery
}

func median(speeds [trialJobs]float64) float64 {
	slices.Sort(speeds[:])
	return speeds[trialJobs/2]
}
