package problems

import (
	"maps"
	"math"
	"strings"
	"time"
)

// Metrics are the metrics of a process, as checks read them.
type Metrics interface {
	// Value returns the current values.
	Value(Query) Values
	// Rise returns by how much counters have increased within a window.
	Rise(Query, time.Duration) Values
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

// quietTime is how long nothing must have failed until failures count as over.
const quietTime = time.Minute

// outlastsBurst is the delay of the problems that last for quietTime after each failure. With a shorter one, the few
// seconds of a failover would become an alert after they have ended.
const outlastsBurst = quietTime + 30*time.Second

// keepsRising is like rises, for failures that need action only while they go on. Those of a failover would otherwise
// be reported for the whole window.
func keepsRising(q Query, limit float64, window time.Duration) func(Metrics) Values {
	return func(m Metrics) Values {
		recent := m.Rise(q, quietTime).above(0)
		return m.Rise(q, window).above(limit).and(recent)
	}
}
