package problems

import (
	"regexp"
	"slices"
	"strings"
	"time"

	dto "github.com/prometheus/client_model/go"

	"github.com/smeshery/smeshery/internal/contract"
)

// Sampler runs the checks of the catalogue on the metrics of a process. It keeps the increases of
// counters within the windows of the checks. It is not safe for concurrent use.
type Sampler struct {
	now      time.Time
	families []*dto.MetricFamily
	counters map[window]map[Place]*counter
	patterns map[string]*regexp.Regexp
}

type window struct {
	Query
	length time.Duration
}

// NewSampler returns a sampler without samples.
func NewSampler() *Sampler {
	return &Sampler{counters: make(map[window]map[Place]*counter), patterns: make(map[string]*regexp.Regexp)}
}

// Find returns the problems in the next sample of the metrics.
func (s *Sampler) Find(now time.Time, families []*dto.MetricFamily) (found []Finding) {
	s.now = now
	s.families = families
	for _, p := range All() {
		if p.Check == nil {
			continue
		}
		for place, value := range p.Check(s) {
			found = append(found, Finding{Problem: p, Place: place, Value: value})
		}
	}
	return found
}

// Value implements Metrics. It sums up the series that a query selects, for each service and subject.
func (s *Sampler) Value(q Query) Values {
	out := make(Values)
	match := s.pattern(q.Match)
	for _, family := range s.families {
		service, ok := q.Selects(family.GetName())
		if !ok {
			continue
		}
		for _, m := range family.GetMetric() {
			selected := match.MatchString(label(m, q.Label))
			if q.Except {
				selected = !selected
			}
			if selected {
				out[Place{service, subject(m, q.By)}] += value(m, q.Over)
			}
		}
	}
	return out
}

// pattern compiles the expression of a query only once. The catalogue has a fixed number of them.
func (s *Sampler) pattern(expression string) *regexp.Regexp {
	if s.patterns[expression] == nil {
		s.patterns[expression] = regexp.MustCompile("^(?:" + expression + ")$")
	}
	return s.patterns[expression]
}

// Selects reports whether the query is for the metric with a name, and returns its service. The
// metrics of the process as a whole have no service.
func (q Query) Selects(name string) (service string, ok bool) {
	if !strings.HasSuffix(name, strings.TrimPrefix(q.Metric, "*")) { // nearly always, and the rest is slow
		return "", false
	}
	name = strings.TrimPrefix(name, "smeshery_")
	for _, service := range contract.Services() {
		if rest, ok := strings.CutPrefix(name, strings.ReplaceAll(service, "-", "_")); ok {
			return service, q.Metric == name || q.Metric == "*"+rest
		}
	}
	return "", q.Metric == name
}

func subject(m *dto.Metric, by string) string {
	values := strings.Split(by, ",")
	for i, name := range values {
		values[i] = label(m, name)
	}
	return strings.Join(values, ": ")
}

func label(m *dto.Metric, name string) string {
	for _, l := range m.GetLabel() {
		if l.GetName() == name {
			return l.GetValue()
		}
	}
	return ""
}

func value(m *dto.Metric, over float64) float64 {
	h := m.GetHistogram()
	if h == nil {
		return m.GetGauge().GetValue() + m.GetCounter().GetValue() // it has one of them
	}
	var within uint64
	for _, b := range h.GetBucket() {
		if b.GetUpperBound() <= over {
			within = b.GetCumulativeCount()
		}
	}
	return float64(h.GetSampleCount() - within)
}

// Rise implements Metrics. It records the current values of a query, and returns by how much each value has risen
// within length. A series that appears has risen from 0, since its process began without it.
func (s *Sampler) Rise(q Query, length time.Duration) Values {
	counters := s.counters[window{q, length}]
	if counters == nil {
		counters = make(map[Place]*counter)
		s.counters[window{q, length}] = counters
	}
	for place, value := range s.Value(q) {
		if counters[place] == nil {
			counters[place] = new(counter)
		}
		counters[place].observe(s.now, value)
	}
	out := make(Values, len(counters))
	for place, c := range counters {
		out[place] = c.since(s.now.Add(-length))
	}
	return out
}

// Streak implements Metrics. A streak ends after quietTime without an increase.
func (s *Sampler) Streak(q Query) Values {
	out := make(Values)
	for place := range s.Rise(q, quietTime).above(0) {
		c := s.counters[window{q, quietTime}][place]
		newest := c.increases[len(c.increases)-1]
		out[place] = newest.at.Sub(c.risingSince).Seconds()
	}
	return out
}

// counter has the last value of a series, and its increases.
type counter struct {
	last      float64
	increases []increase
	// risingSince is the last time at which the window had no earlier increase.
	risingSince time.Time
}

type increase struct {
	at time.Time
	by float64
}

func (c *counter) observe(now time.Time, value float64) {
	if value < c.last { // its service was restarted
		c.last = 0
	}
	if len(c.increases) == 0 {
		c.risingSince = now
	}
	if value > c.last {
		c.increases = append(c.increases, increase{now, value - c.last})
	}
	c.last = value
}

// since sums the increases after a time, and drops the others.
func (c *counter) since(from time.Time) (sum float64) {
	c.increases = slices.DeleteFunc(c.increases, func(i increase) bool { return !i.at.After(from) })
	for _, i := range c.increases {
		sum += i.by
	}
	return sum
}
