package monitoring

import (
	"regexp"
	"strings"
)

const rate = "[$__rate_interval]"

func sum(expr string, by []string) string {
	if len(by) == 0 {
		return "sum(" + expr + ")"
	}
	return "sum by (" + strings.Join(by, ", ") + ") (" + expr + ")"
}

func perSecond(counter string, by ...string) string { return sum("rate("+counter+rate+")", by) }

func increase(counter string, by ...string) string { return sum("increase("+counter+rate+")", by) }

// quantile returns the 95th percentile.
func quantile(histogram string, by ...string) string {
	return "histogram_quantile(0.95, " + perSecond(histogram+"_bucket", append([]string{"le"}, by...)...) + ")"
}

var grouping = regexp.MustCompile(` by \((?:le, )?([^)]+)\)`)

// legendOf names the labels of the outermost grouping.
func legendOf(expr string) string {
	by := grouping.FindStringSubmatch(expr)
	if by == nil || by[1] == "le" {
		return ""
	}
	return "{{" + strings.ReplaceAll(by[1], ", ", "}} {{") + "}}"
}
