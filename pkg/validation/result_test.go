package validation_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

type rules string

func TestOf(t *testing.T) {
	late := fmt.Errorf("ballot: %w", validation.Violation(rules("late"), "by %d layers", 3))
	missing := validation.Missing{Hint: wire.HintATX, Hash: wire.Hash32{1}}
	for name, c := range map[string]struct {
		action  validation.Action
		err     error
		missing []validation.Missing
		want    validation.Result
	}{
		"accepted": {action: validation.Accept, want: validation.Result{Action: validation.Accept}},
		"broken rule": {
			action: validation.Reject, err: late, want: validation.Result{
				Action: validation.Reject, Rule: "late", Detail: "by 3 layers",
			},
		},
		"other reason": {
			action: validation.Ignore, err: errors.New("x"), want: validation.Result{
				Action: validation.Ignore, Detail: "x",
			},
		},
		"dependencies": {
			missing: []validation.Missing{missing}, want: validation.Result{
				Action: validation.Ignore, Missing: []validation.Missing{missing},
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := validation.Of(c.action, c.err, c.missing...)
			require.NoError(t, err)
			require.Equal(t, c.want, got)
		})
	}
	_, err := validation.Of(validation.Unknown, late)
	require.ErrorIs(t, err, late)
}
