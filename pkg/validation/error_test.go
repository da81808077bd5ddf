package validation_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/validation"
)

type (
	ballotRule string
	hareRule   string
)

func TestError_IdentifiesRule(t *testing.T) {
	err := fmt.Errorf("ballot: %w", validation.Violation(ballotRule("late"), "by %d layers", 3))
	require.EqualError(t, err, "ballot: late: by 3 layers")
	require.Equal(t, ballotRule("late"), validation.RuleOf[ballotRule](err))
	require.ErrorIs(t, err, &validation.Error[ballotRule]{Rule: "late"})
	require.NotErrorIs(t, err, &validation.Error[ballotRule]{Rule: "early"})
	require.EqualError(t, &validation.Error[ballotRule]{Rule: "late"}, "late")
}

func TestError_RuleTypesAreDistinct(t *testing.T) {
	err := validation.Violation(ballotRule("late"), "")
	require.Empty(t, validation.RuleOf[hareRule](err))
	require.NotErrorIs(t, err, &validation.Error[hareRule]{Rule: "late"})
	require.Empty(t, validation.RuleOf[ballotRule](errors.New("late")))
	require.Empty(t, validation.RuleOf[ballotRule](nil))
}
