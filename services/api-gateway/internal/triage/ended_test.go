package triage

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
)

func TestPastCauses_AreKeptWhileAnEventOfTheirTimeIsShown(t *testing.T) {
	past := pastCauses{eventLag: minEventLag, byKey: make(map[string]pastCause)}
	ended := time.Unix(1_800_000_000, 0)
	past.note(NewProblem(problems.ServiceStarting, contract.APIService, ""), ended)
	event := NewProblem(problems.ATXMissed, "", "")
	event.At = ended.Add(time.Second)

	past.forget(nil, ended.Add(time.Hour))
	require.Len(t, past.byKey, 1)
	past.forget([]Problem{event}, ended.AddDate(0, 0, 14))
	require.Len(t, past.byKey, 1)
	past.forget(nil, ended.AddDate(0, 0, 14))
	require.Empty(t, past.byKey)
}
