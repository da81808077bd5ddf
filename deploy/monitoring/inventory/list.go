package inventory

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

// Metric describes a metric.
type Metric struct {
	// Type is counter, gauge or histogram.
	Name, Type, Help string
	Labels           []string
	// Buckets are the upper bounds of a histogram that has a series from the start.
	Buckets []float64
}

// List returns all metrics but those of the Go runtime and the operator, sorted by name. url is that of the owner of
// a database with all schemas, and dir a directory for the services' files.
func List(ctx context.Context, url, dir string) ([]Metric, error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	w := &wiring{url: url, dir: dir, registry: &recorder{Registry: prometheus.NewRegistry()}}
	defer w.close()
	if err := w.build(ctx); err != nil {
		return nil, err
	}
	group, ctx := actor.NewGroup(ctx)
	defer group.Stop()
	for _, s := range w.services {
		group.Go(func() error { return s.Run(ctx) })
	}
	for {
		all, err := w.list()
		if err == nil {
			return all, nil
		}
		if stopped := actor.Sleep(ctx, 50*time.Millisecond); stopped != nil {
			return nil, errors.Join(err, stopped)
		}
	}
}

var errNoRequest = errors.New("no service has handled a request yet")

// list fails until all services are ready.
func (w *wiring) list() ([]Metric, error) {
	for _, s := range w.services {
		if err := s.Ready(); err != nil {
			return nil, err
		}
	}
	families, err := w.registry.Gather()
	if err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(families, func(f *dto.MetricFamily) bool {
		return strings.HasSuffix(f.GetName(), "_bus_request_seconds") // only its series show its type
	}) {
		return nil, errNoRequest
	}
	return w.registry.metrics(families), nil
}

// recorder retains collectors, because a registry gathers only the metrics that have series.
type recorder struct {
	*prometheus.Registry
	mu         sync.Mutex
	collectors []prometheus.Collector
}

// Register implements prometheus.Registerer.
func (r *recorder) Register(c prometheus.Collector) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.collectors = append(r.collectors, c)
	return r.Registry.Register(c)
}

// MustRegister implements prometheus.Registerer.
func (r *recorder) MustRegister(all ...prometheus.Collector) {
	for _, c := range all {
		if err := r.Register(c); err != nil {
			panic(err)
		}
	}
}

func (r *recorder) metrics(families []*dto.MetricFamily) (all []Metric) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, c := range r.collectors {
		descriptions := make(chan *prometheus.Desc, 1000)
		c.Describe(descriptions)
		close(descriptions)
		for d := range descriptions {
			m := parse(d)
			m.Type, m.Buckets = typeOf(m, c, families)
			all = append(all, m)
		}
	}
	all = slices.DeleteFunc(all, func(m Metric) bool {
		return strings.HasPrefix(m.Name, "go_") || strings.HasPrefix(m.Name, "process_")
	})
	slices.SortFunc(all, func(a, b Metric) int { return cmp.Compare(a.Name, b.Name) })
	return all
}

var (
	description = regexp.MustCompile(
		`fqName: "(\w+)", help: ("(?:[^"\\]|\\.)*").* constLabels: \{(.*)\}, variableLabels: \{(.*)\}\}$`)
	label = regexp.MustCompile(`(\w+)(="[^"]*")?`)
)

// parse reads a description's text, since it has no other accessor.
func parse(d *prometheus.Desc) Metric {
	parts := description.FindStringSubmatch(d.String())
	if parts == nil {
		panic(fmt.Sprintf("unknown form of %s", d))
	}
	m := Metric{Name: parts[1]}
	m.Help, _ = strconv.Unquote(parts[2])
	for _, l := range label.FindAllStringSubmatch(parts[3]+","+parts[4], -1) {
		m.Labels = append(m.Labels, l[1])
	}
	return m
}

// typeOf prefers the type of series. Each service has its own copy of some metrics, with the same help. Without
// series, the collector or the name tells the type.
func typeOf(m Metric, c prometheus.Collector, families []*dto.MetricFamily) (name string, buckets []float64) {
	i := slices.IndexFunc(families, func(f *dto.MetricFamily) bool { return f.GetName() == m.Name })
	if i < 0 {
		i = slices.IndexFunc(families, func(f *dto.MetricFamily) bool { return f.GetHelp() == m.Help })
	}
	if i >= 0 {
		for _, b := range families[i].GetMetric()[0].GetHistogram().GetBucket() {
			buckets = append(buckets, b.GetUpperBound())
		}
		return strings.ToLower(families[i].GetType().String()), buckets
	}
	if _, ok := c.(*prometheus.HistogramVec); ok {
		return "histogram", nil
	}
	if _, ok := c.(*prometheus.CounterVec); ok || strings.HasSuffix(m.Name, "_total") {
		return "counter", nil
	}
	return "gauge", nil
}
