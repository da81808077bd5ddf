package replay

import (
	"fmt"

	"github.com/smeshery/smeshery/app/history"
)

// Difference is a value that differs between the source and the target.
type Difference struct {
	// Object names the object, Field the value.
	Object string `json:"object"`
	Field  string `json:"field"`
	// Place is the file and line, or table, of the source.
	Place string `json:"place"`
	// Here is the target's value, There the source's.
	Here  string `json:"here"`
	There string `json:"there"`
}

func (d Difference) String() string {
	return fmt.Sprintf("%s (%s): %s is %s here and %s there", d.Object, d.Place, d.Field, d.Here, d.There)
}

// maxListed is the most differences that are listed; all are counted.
const maxListed = 20

// reportDifference counts a difference, and reports the first ones.
func (r *run) reportDifference(k history.Kind, d Difference) {
	r.report.Differences++
	r.report.ByField[string(k)+"."+d.Field]++
	if len(r.report.First) < maxListed {
		d.Here = short(d.Here)
		d.There = short(d.There)
		r.report.First = append(r.report.First, d)
		r.progress.Notice("DIFFERENCE %s", d)
	}
}

func short(s string) string {
	if len(s) > 160 {
		return s[:160] + "…"
	}
	return s
}
