package monitoring

import (
	"regexp"
	"slices"
	"strings"
)

const rate = "[$__rate_interval]"

// aggregate applies an operator to the series of each node. It never mixes nodes, because a healthy node would then
// hide a sick one.
func aggregate(operator, expr string, by []string) string {
	labels := append([]string{"network"}, by...)
	return operator + " by (" + strings.Join(labels, ", ") + ") (" + expr + ")"
}

func sum(expr string, by ...string) string { return aggregate("sum", expr, by) }

func count(expr string, by ...string) string { return aggregate("count", expr, by) }

func highest(expr string, by ...string) string { return aggregate("max", expr, by) }

func lowest(expr string, by ...string) string { return aggregate("min", expr, by) }

// nodesWith returns 1 for each node that has a series in an expression.
func nodesWith(expr string, by ...string) string { return aggregate("group", expr, by) }

func perSecond(counter string, by ...string) string { return sum("rate("+counter+rate+")", by...) }

func increase(counter string, by ...string) string { return sum("increase("+counter+rate+")", by...) }

// inTimeRange returns the number of events in the time range that is selected on the dashboard.
func inTimeRange(counter string, by ...string) string {
	return "round(" + sum("increase("+counter+"[$__range])", by...) + ")"
}

// quantile returns the 95th percentile.
func quantile(histogram string, by ...string) string {
	return "histogram_quantile(0.95, " + perSecond(histogram+"_bucket", append([]string{"le"}, by...)...) + ")"
}

// orZero returns 0 for a node that is scraped and has no series in an expression, since nothing has happened yet.
func orZero(expr string) string { return "(" + expr + " or on (network) 0 * " + scrapedNodes() + ")" }

// firstOf returns each series from the first expression that has it.
func firstOf(exprs ...string) string { return "(" + strings.Join(exprs, "\nor ") + ")" }

// except returns the series of the nodes that have no series in others.
func except(expr, others string) string { return "(" + expr + "\nunless on (network) " + others + ")" }

var grouping = regexp.MustCompile(` by \(([^)]+)\)`)

// legendOf names the labels of the outermost grouping, apart from the node.
func legendOf(expr string) string {
	by := grouping.FindStringSubmatch(expr)
	if by == nil {
		return ""
	}
	var parts []string
	for label := range strings.SplitSeq(by[1], ", ") {
		if label != "network" && label != "le" {
			parts = append(parts, "{{"+label+"}}")
		}
	}
	return strings.Join(parts, " ")
}

// token matches the parts of an expression that contain words. Its groups are set only for a word that stands alone or
// before matchers, which is a keyword or a metric.
var token = regexp.MustCompile(strings.Join([]string{
	`"[^"]*"`,
	`\[[^\]]*\]`,
	`\b(?:\w+ by|\w+ without|on|ignoring|group_left|group_right) \([^)]*\)`,
	`\b\w+\(`,
	`\b([a-zA-Z_][\w:]*)(?:\{([^}]*)\})?`,
}, "|"))

// selectorOf returns the metric and the matchers of a token. The metric is empty if the token is no selector.
func selectorOf(text string) (metric, matchers string) {
	parts := token.FindStringSubmatch(text)
	if slices.Contains([]string{"and", "or", "unless", "bool", "offset"}, parts[1]) {
		return "", ""
	}
	return parts[1], parts[2]
}

// Narrow restricts an expression to the nodes that are selected on the dashboard.
func Narrow(expr string) string {
	return token.ReplaceAllStringFunc(expr, func(text string) string {
		metric, matchers := selectorOf(text)
		switch {
		case metric == "":
			return text
		case matchers == "":
			return metric + `{network=~"$network"}`
		default:
			return metric + `{network=~"$network", ` + matchers + "}"
		}
	})
}

// Metrics returns the names of the metrics in an expression.
func Metrics(expr string) (names []string) {
	for _, text := range token.FindAllString(expr, -1) {
		if metric, _ := selectorOf(text); metric != "" {
			names = append(names, metric)
		}
	}
	return names
}
