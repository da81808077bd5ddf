package monitoringtest

import (
	"context"
	"fmt"
	"math"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/prometheus"

	"github.com/smeshery/smeshery/deploy/monitoring"
)

// Query is a query of a panel.
type Query struct {
	// Where has the titles of the dashboard and the panel.
	Where string
	prometheus.Dataquery
	Panel *dashboard.Panel
}

// Queries returns the queries of all dashboards.
func Queries() (all []Query, _ error) {
	boards, err := monitoring.Dashboards()
	if err != nil {
		return nil, err
	}
	for i := range boards {
		for _, p := range boards[i].Panels {
			if p.Panel == nil {
				continue // a row has no queries
			}
			where := *boards[i].Title + " / " + *p.Panel.Title
			for _, target := range p.Panel.Targets {
				all = append(all, Query{where, target.(prometheus.Dataquery), p.Panel})
			}
		}
	}
	return all, nil
}

// View is what a user has selected on a dashboard, and what Grafana derives from that.
type View struct {
	// Nodes is a regular expression for the label network.
	Nodes              string
	From, To           time.Time
	Step, RateInterval time.Duration
	// Range replaces $__range.
	Range time.Duration
}

func seconds(d time.Duration) string { return strconv.Itoa(int(d.Seconds())) + "s" }

// Point names a value of a result.
type Point struct {
	// Labels has all labels of the series, and Node its label network.
	Labels, Node string
	// Step counts the steps since the start of the view.
	Step int
}

// Evaluate returns the values of an expression at each step of a view.
func Evaluate(ctx context.Context, prometheus, expr string, view View) (map[Point]float64, error) {
	variables := strings.NewReplacer(
		"$network", view.Nodes, "$__rate_interval", seconds(view.RateInterval), "$__range", seconds(view.Range))
	arguments := url.Values{
		"query": {variables.Replace(expr)},
		"start": {strconv.FormatInt(view.From.Unix(), 10)},
		"end":   {strconv.FormatInt(view.To.Unix(), 10)},
		"step":  {seconds(view.Step)},
	}
	reply, err := query(ctx, prometheus+"/api/v1/query_range?"+arguments.Encode())
	if err != nil {
		return nil, err
	}
	values := make(map[Point]float64)
	for _, series := range reply.Data.Result {
		point := Point{Labels: fmt.Sprint(series.Metric), Node: series.Metric["network"]}
		for _, sample := range series.Values {
			elapsed := int64(sample[0].(float64)) - view.From.Unix()
			point.Step = int(elapsed / int64(view.Step.Seconds()))
			if values[point], err = strconv.ParseFloat(sample[1].(string), 64); err != nil {
				return nil, err
			}
		}
	}
	return values, nil
}

// Panels runs the queries of all dashboards for the time since from, and returns those that fail
// or return no data.
func Panels(ctx context.Context, prometheus string, from time.Time) ([]Problem, error) {
	queries, err := Queries()
	if err != nil {
		return nil, err
	}
	now := time.Now()
	view := View{
		Nodes: ".*", From: from, To: now, Step: time.Second, RateInterval: 30 * time.Second, Range: now.Sub(from),
	}
	var problems []Problem
	for i := range queries {
		q := &queries[i]
		values, err := Evaluate(ctx, prometheus, q.Expr, view)
		switch {
		case ctx.Err() != nil:
			return nil, context.Cause(ctx)
		case err != nil:
			problems = append(problems, Problem{q.Where, q.Expr, err.Error()})
		case !hasNumber(values) && !q.listsProblems():
			problems = append(problems, Problem{q.Where, q.Expr, "no data"})
		}
	}
	return problems, nil
}

// listsProblems reports whether the query is that of a table which is empty for a healthy node.
func (q *Query) listsProblems() bool {
	return q.Panel.Type == "table" && strings.Contains(*q.LegendFormat, "{{problem}}")
}

func hasNumber(values map[Point]float64) bool {
	for _, value := range values {
		if !math.IsNaN(value) {
			return true
		}
	}
	return false
}
