package contract

import (
	"github.com/nats-io/nats.go"

	"github.com/smeshery/smeshery/pkg/validation"
)

// result truncates the texts of a Result to their maximum length, so that encoding never
// fails.
func result() Form[validation.Result] {
	f := scale[validation.Result]()
	put := f.Put
	f.Put = func(m *nats.Msg, r *validation.Result) error {
		r.Rule = r.Rule[:min(len(r.Rule), validation.MaxRule)]
		r.Detail = r.Detail[:min(len(r.Detail), validation.MaxDetail)]
		return put(m, r)
	}
	return f
}
