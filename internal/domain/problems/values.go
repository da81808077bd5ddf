package problems

import (
	"maps"
	"math"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
)

// Metrics are the metrics of a process, as checks read them.
type Metrics interface {
	// Value returns the current values.
	Value(Query) Values
	// Rise returns by how much counters have increased within a window.
	Rise(Query, time.Duration) Values
	// Streak returns the seconds from the first to the last increase of the counters that still increase.
	Streak(Query) Values
}

// Query selects series, and sums them for each Place.
type Query struct {
	// Metric is a name without the prefix "smeshery_". A leading "*" stands for any service.
	Metric string
	// By has the labels whose values become the subject, separated by commas; optional.
	By string
	// Only the series whose Label matches the regular expression Match are selected, or with Except
	// only the others; optional.
	Label, Match string
	Except       bool
	// The value of a histogram is the number of its observations above Over, which is 0 for all of them,
	// or the bound of a bucket.
	Over float64
}

func metric(name string) Query { return Query{Metric: name} }

func (q Query) by(labels ...string) Query {
	q.By = strings.Join(labels, ",")
	return q
}

func (q Query) where(label, match string) Query {
	q.Label = label
	q.Match = match
	return q
}

func (q Query) except(label, match string) Query {
	q.Label = label
	q.Match = match
	q.Except = true
	return q
}

func (q Query) over(bound float64) Query {
	q.Over = bound
	return q
}

// Values are the result of a query. Operations on two of them drop the places that one lacks.
type Values map[Place]float64

func (v Values) above(limit float64) Values { return v.when(func(x float64) bool { return x > limit }) }

func (v Values) below(limit float64) Values { return v.when(func(x float64) bool { return x < limit }) }

func (v Values) when(keep func(float64) bool) Values {
	out := maps.Clone(v)
	maps.DeleteFunc(out, func(_ Place, x float64) bool { return !keep(x) })
	return out
}

func (v Values) abs() Values { return v.with(v, func(x, _ float64) float64 { return math.Abs(x) }) }

func (v Values) and(w Values) Values { return v.with(w, func(x, _ float64) float64 { return x }) }

func (v Values) minus(w Values) Values { return v.with(w, func(x, y float64) float64 { return x - y }) }

func (v Values) per(w Values) Values {
	return v.with(w.above(0), func(x, y float64) float64 { return x / y })
}

func (v Values) with(w Values, op func(x, y float64) float64) Values {
	out := make(Values)
	for place, x := range v {
		if y, ok := w[place]; ok {
			out[place] = op(x, y)
		}
	}
	return out
}

// exceeds is the check for a gauge above a limit.
func exceeds(q Query, limit float64) func(Metrics) Values {
	return func(m Metrics) Values { return m.Value(q).above(limit) }
}

// rises is the check for a counter that has increased by more than a limit within a window.
func rises(q Query, limit float64, window time.Duration) func(Metrics) Values {
	return func(m Metrics) Values { return m.Rise(q, window).above(limit) }
}

const (
	// quietTime is how long nothing must have failed until failures count as over.
	quietTime = time.Minute
	// longestBurst is for how long a failover may cause failures.
	longestBurst = time.Minute
	// failureWindow is the time in which keepsRising counts failures.
	failureWindow = 5 * time.Minute
)

// keepsRising is like rises, for failures that need action only while they go on. Only a failure makes a streak longer,
// so the check never begins to hold after the last one.
func keepsRising(q Query, limit float64) func(Metrics) Values {
	return func(m Metrics) Values {
		lasting := m.Streak(q).above(longestBurst.Seconds())
		return m.Rise(q, failureWindow).above(limit).and(lasting)
	}
}

// symptom makes a summary the subject of all that a check finds. It is for a problem that has no Summary of its own.
func symptom(summary string, check func(Metrics) Values) func(Metrics) Values {
	return func(m Metrics) Values {
		found := make(Values)
		for place, value := range check(m) {
			place.Subject = strings.NewReplacer(
				"{service}", place.Service, "{subject}", place.Subject, "{task}", contract.TaskTitle(place.Subject),
			).Replace(summary)
			found[place] = value
		}
		return found
	}
}

// anyOf is the check for a problem with several symptoms.
func anyOf(symptoms ...func(Metrics) Values) func(Metrics) Values {
	return func(m Metrics) Values {
		found := make(Values)
		for _, check := range symptoms {
			maps.Copy(found, check(m))
		}
		return found
	}
}
