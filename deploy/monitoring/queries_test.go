package monitoring_test

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"testing"

	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	grafana "github.com/grafana/grafana-foundation-sdk/go/prometheus"
	"github.com/stretchr/testify/assert"

	"github.com/smeshery/smeshery/deploy/monitoring"
	"github.com/smeshery/smeshery/deploy/monitoring/monitoringtest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

var (
	errNoData       = errors.New("it returns nothing, so it is not tested")
	errOtherProgram = errors.New("another program changes its result")
	errStandby      = errors.New("a standby changes its result")
	errSelection    = errors.New("a node that is not selected changes its result")
	errMixesNodes   = errors.New("it mixes nodes, but is no summary with thresholds")
	errHidesSick    = errors.New("it does not show the worst node")
	errHidesDead    = errors.New("it hides a node that is no longer scraped")
	errHidesUnnamed = errors.New("it hides the worst of several nodes without a label")
)

// worlds has the nodes a and b in several setups.
type worlds struct {
	onlyA, onlyB, both, withOtherPrograms, withStandby, withDeadB, unnamed world
}

func newWorlds(t *testing.T, queries []monitoringtest.Query) *worlds {
	templates := templatesFor(t, queries)
	// Each machine scrapes its own node, so only the label network differs.
	a := nodeProcess("a", `network="a",job="smeshery",instance="local"`, 0)
	b := nodeProcess("b", `network="b",job="smeshery",instance="local"`, 1)
	return &worlds{
		onlyA: newWorld(t, templates, a),
		onlyB: newWorld(t, templates, b),
		both:  newWorld(t, templates, a, b),
		withOtherPrograms: newWorld(t, templates, a, b,
			otherProgram(`job="coredns",instance="dns"`),
			otherProgram(`network="a",job="node-exporter",instance="local"`),
			otherProgram(`network="a",job="smeshery",instance="sidecar"`),
			otherProgram(`network="c",job="smeshery",instance="local"`),
		),
		withStandby: newWorld(t, templates, a, b, standby(`network="a",job="smeshery",instance="standby"`)),
		withDeadB:   newWorld(t, templates, a, diesAfterFirstDraw(b)),
		unnamed: newWorld(t, templates,
			nodeProcess("a", `job="smeshery",instance="a"`, 0),
			nodeProcess("b", `job="smeshery",instance="b"`, 1),
		),
	}
}

func TestQueries_ShowOnlyOurNodesAndHideNone(t *testing.T) {
	needs.Programs(t, "prometheus", "promtool")
	queries := append(panelQueries(t), ruleQueries()...)
	mistakes := plantedMistakes(t)
	all := slices.Clone(queries)
	for _, m := range mistakes {
		all = append(all, m.query)
	}
	w := newWorlds(t, all)
	for _, q := range queries {
		assert.NoError(t, w.check(t, &q), "%s: %s", q.Where, q.Expr)
	}
	for _, m := range mistakes {
		assert.ErrorIs(t, w.check(t, &m.query), m.found, m.query.Expr)
	}
}

type mistake struct {
	query monitoringtest.Query
	found error
}

// plantedMistakes returns queries that the test must refuse.
func plantedMistakes(t *testing.T) []mistake {
	in := func(where, expr string, found error) mistake {
		q := panelQuery(t, where)
		q.Dataquery = grafana.Dataquery{Expr: expr}
		return mistake{q, found}
	}
	narrow := monitoring.Narrow
	const graph = "Network / Layers"
	return []mistake{
		in(graph, narrow("smeshery_state_applied_layer < 0"), errNoData),
		in(graph, narrow("go_goroutines"), errOtherProgram),
		in(graph, narrow("sum by (network) (rate(grpc_server_handled_total[3m]))"), errOtherProgram),
		in(graph, narrow("min by (network) (smeshery_state_applied_layer)"), errStandby),
		in(graph, "max by (network) (smeshery_state_applied_layer)", errSelection),
		in(graph, narrow("max(smeshery_state_applied_layer)"), errMixesNodes),
		in(synced, narrow("max(smeshery_consensus_synced)"), errHidesSick),
		in(layersBehind, narrow("max(smeshery_consensus_clock_layer) - max(smeshery_state_applied_layer)"),
			errHidesSick),
		in(synced, narrow("min(max by (network) (smeshery_consensus_synced))"), errHidesDead),
		in(synced, narrow("min(max by (network) (smeshery_consensus_synced))"), errHidesUnnamed),
	}
}

// check returns all faults of a query.
func (w *worlds) check(t *testing.T, q *monitoringtest.Query) error {
	const all = ".*"
	both := w.both.evaluate(t, q, all)
	a := w.onlyA.evaluate(t, q, all)
	b := w.onlyB.evaluate(t, q, all)
	faults := []error{
		differs(both, w.withOtherPrograms.evaluate(t, q, all), errOtherProgram),
		differs(both, w.withStandby.evaluate(t, q, all), errStandby),
	}
	if q.Panel != nil {
		faults = append(faults, differs(a, w.both.evaluate(t, q, "a"), errSelection))
		if len(both) == 0 {
			faults = append(faults, errNoData)
		}
	}
	steps := thresholdsOfTiles(q.Panel)
	if steps != nil {
		faults = append(faults, steps.checkUnnamed(a, b, w.unnamed.evaluate(t, q, all)))
	}
	switch {
	case keepsNodesApart(both):
		maps.Copy(a, b)
		faults = append(faults, differs(a, both, errHidesSick))
	case steps == nil:
		faults = append(faults, errMixesNodes)
	default:
		faults = append(faults, steps.checkSummary(a, b, both), steps.checkDead(w.withDeadB.evaluate(t, q, all)))
	}
	return errors.Join(faults...)
}

func keepsNodesApart(r result) bool {
	for point := range r {
		if point.Node == "" {
			return false
		}
	}
	return true
}

func same(a, b float64) bool { return fmt.Sprintf("%.9g", a) == fmt.Sprintf("%.9g", b) }

// differs returns the fault if two results differ.
func differs(expected, got result, fault error) error {
	if maps.EqualFunc(expected, got, same) {
		return nil
	}
	return fmt.Errorf("%w: expected %.300s, got %.300s", fault, fmt.Sprint(expected), fmt.Sprint(got))
}

// thresholds are the steps of a panel's colors.
type thresholds []dashboard.Threshold

func thresholdsOfTiles(p *dashboard.Panel) thresholds {
	if p == nil || p.Type != "stat" || p.FieldConfig.Defaults.Thresholds == nil {
		return nil
	}
	return p.FieldConfig.Defaults.Thresholds.Steps
}

func (steps thresholds) color(value float64) string {
	color := steps[0].Color
	for _, step := range steps[1:] {
		if value >= *step.Value {
			color = step.Color
		}
	}
	return color
}

func (steps thresholds) badness(value float64) int {
	return slices.Index([]string{"green", "yellow", "orange", "red"}, steps.color(value))
}

// worse returns the value with the worse color, or else the value that is further from green.
func (steps thresholds) worse(a, b float64) float64 {
	order := cmp.Compare(a, b)
	if moreIsBetter := steps[len(steps)-1].Color == "green"; moreIsBetter {
		order = -order
	}
	if cmp.Or(steps.badness(a)-steps.badness(b), order) > 0 {
		return a
	}
	return b
}

// inDraw returns the one value of tiles; NaN if there is none.
func inDraw(r result, draw int) float64 {
	for point, value := range r {
		if point.Step == draw {
			return value
		}
	}
	return math.NaN()
}

func (steps thresholds) checkSummary(a, b, both result) error {
	nodesDiffered := false
	for draw := range draws {
		ofA, ofB, shown := inDraw(a, draw), inDraw(b, draw), inDraw(both, draw)
		if math.IsNaN(ofA + ofB) { // 0 / 0
			continue
		}
		if !same(shown, steps.worse(ofA, ofB)) {
			return fmt.Errorf("%w: it shows %g for nodes with %g and %g", errHidesSick, shown, ofA, ofB)
		}
		nodesDiffered = nodesDiffered || ofA != ofB
	}
	if !nodesDiffered {
		return errNoData
	}
	return nil
}

func (steps thresholds) checkDead(r result) error {
	const firstDrawAfterLookback = 2
	for draw := firstDrawAfterLookback; draw < draws; draw++ {
		if shown := inDraw(r, draw); steps.color(shown) != "red" {
			return fmt.Errorf("%w: it shows %g", errHidesDead, shown)
		}
	}
	return nil
}

// checkUnnamed leaves out the draws with a node that has no leader. Without a label, that is a standby of the other.
func (steps thresholds) checkUnnamed(a, b, unnamed result) error {
	for draw := range firstDrawOfLeaders {
		ofA, ofB, shown := inDraw(a, draw), inDraw(b, draw), inDraw(unnamed, draw)
		if !math.IsNaN(ofA+ofB) && steps.badness(shown) < steps.badness(steps.worse(ofA, ofB)) {
			return fmt.Errorf("%w: it shows %g for nodes with %g and %g", errHidesUnnamed, shown, ofA, ofB)
		}
	}
	return nil
}
