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

// List returns all metrics, sorted by name. It leaves out the Go runtime and the operator. url logs in as the owner of
// a database with all schemas, and dir a directory for the services' files.
func List(ctx context.Context, url, dir string) ([]Metric, error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	all := new(collectors)
	others := prometheus.NewRegistry()
	gpu, err := registerOthers(ctx, dir, all.observe(others))
	if err != nil {
		return nil, err
	}
	group, ctx := actor.NewGroup(ctx)
	defer group.Stop()
	group.Go(func() error { return gpu.Run(ctx) })
	n, err := startNode(ctx, url, dir, all)
	if err != nil {
		return nil, err
	}
	defer n.Stop(ctx)
	for range actor.Every(ctx, 50*time.Millisecond) {
		services, e1 := n.Gather()
		families, e2 := append(services, others).Gather()
		if slices.ContainsFunc(families, func(f *dto.MetricFamily) bool {
			return strings.HasSuffix(f.GetName(), "_bus_request_seconds") // only its series show its type
		}) {
			return all.metrics(families), errors.Join(e1, e2)
		}
	}
	return nil, fmt.Errorf("no service has handled a request: %w", context.Cause(ctx))
}

// collectors are kept, because a registry gathers only the metrics that have series.
type collectors struct {
	mu  sync.Mutex
	all []prometheus.Collector
}

func (r *collectors) observe(next prometheus.Registerer) prometheus.Registerer {
	return &recorder{next, r}
}

type recorder struct {
	prometheus.Registerer
	*collectors
}

// Register implements prometheus.Registerer.
func (r *recorder) Register(c prometheus.Collector) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.all = append(r.all, c)
	return r.Registerer.Register(c)
}

// MustRegister implements prometheus.Registerer.
func (r *recorder) MustRegister(all ...prometheus.Collector) {
	for _, c := range all {
		if err := r.Register(c); err != nil {
			panic(err)
		}
	}
}

func (r *collectors) metrics(families []*dto.MetricFamily) (all []Metric) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, c := range r.all {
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
