package outlook

import "time"

// Task is an open task of a queue.
type Task struct {
	// Lane is the same for tasks that wait for each other.
	Lane string
	// Left is its remaining work, and Speed what it does of that in a second; 0 while it waits.
	Left, Speed float64
}

// Ends returns when tasks end, for work that has no model; zero where that is unknown. A running task continues at its
// speed. Another one ends when the running tasks of its lane would have done it, and all work before it.
func Ends(queue []Task, now time.Time) []time.Time {
	speed := make(map[string]float64)
	ahead := make(map[string]float64)
	for _, t := range queue {
		if t.Speed > 0 {
			speed[t.Lane] += t.Speed
			ahead[t.Lane] += t.Left
		}
	}
	ends := make([]time.Time, len(queue))
	for i, t := range queue {
		if t.Speed > 0 {
			ends[i] = End(now, t.Left, t.Speed)
		} else if speed[t.Lane] > 0 {
			ahead[t.Lane] += t.Left
			ends[i] = End(now, ahead[t.Lane], speed[t.Lane])
		}
	}
	return ends
}

// End returns when work is done at a speed: in a century at most, so that the time does not overflow.
func End(now time.Time, work, perSecond float64) time.Time {
	const century = 100 * 365 * 24 * time.Hour
	return now.Add(time.Duration(min(work/perSecond*float64(time.Second), float64(century))))
}
