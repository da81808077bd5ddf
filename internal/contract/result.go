package contract

import (
	"fmt"

	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/pkg/validation"
)

// result is a ValidationResult, given as the type of the protocol's packages.
func result() Form[validation.Result] {
	return Form[validation.Result]{Encode: encodeResult, Decode: decodeResult}
}

// encodeResult truncates the texts, so that a long error does not cost the result. For the missing objects
// see MissingObjects.
func encodeResult(r *validation.Result) ([]byte, error) {
	if err := checkAction(r.Action); err != nil {
		return nil, err
	}
	m := ValidationResult{
		Action: r.Action, Rule: r.Rule[:min(len(r.Rule), maxRule)], Detail: r.Detail[:min(len(r.Detail), maxDetail)],
	}
	for i, missing := range r.Missing[:min(len(r.Missing), MaxMissing)] {
		if i == 0 || missing.Hint != r.Missing[i-1].Hint {
			m.Missing = append(m.Missing, MissingObjects{Hint: missing.Hint})
		}
		last := &m.Missing[len(m.Missing)-1]
		last.Hashes = append(last.Hashes, missing.Hash)
	}
	return protobuf.Marshal(&m)
}

func decodeResult(b []byte, r *validation.Result) error {
	var m ValidationResult
	if err := protobuf.Unmarshal(b, &m); err != nil {
		return err
	}
	if err := checkAction(m.Action); err != nil {
		return err
	}
	*r = validation.Result{Action: m.Action, Rule: m.Rule, Detail: m.Detail}
	for _, objects := range m.Missing {
		for _, hash := range objects.Hashes {
			r.Missing = append(r.Missing, validation.Missing{Hint: objects.Hint, Hash: hash})
		}
	}
	return nil
}

func checkAction(a validation.Action) error {
	if a > validation.Reject {
		return fmt.Errorf("%w: %s", protobuf.ErrMalformed, a)
	}
	return nil
}
