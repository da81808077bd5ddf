package monitor

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
)

func reportOf(replica string, names ...string) contract.ProblemReport {
	r := contract.ProblemReport{Replica: replica}
	for _, name := range names {
		r.Findings = append(r.Findings, contract.ProblemFinding{Problem: name, Subject: "a.b", Value: 20})
	}
	return r
}

func TestReports_EndOrExpire(t *testing.T) {
	var r reports
	now := time.Now()
	r.add(now, contract.StateService, reportOf("state-2", "QueueOld"))
	r.add(now, contract.StateService, reportOf("state-1", "QueueOld", "OfANewerRelease", "NoBlocks"))
	found := r.problems(now)
	require.Len(t, found, 1)
	require.Equal(t, "A message has waited 20s in a.b of state", found[0].String())
	require.Equal(t, "on state-1 (and 1 more)", found[0].detail)

	r.add(now, contract.StateService, reportOf("state-1"))
	require.Equal(t, "on state-2", r.problems(now.Add(reportTTL))[0].detail)
	require.Empty(t, r.problems(now.Add(reportTTL+1)))
}

func TestReports_AreBoundedForEachService(t *testing.T) {
	var r reports
	now := time.Now()
	for i := range 2 * maxReports {
		r.add(now, contract.PostWorkerService, reportOf(fmt.Sprint(i), "DiskLow"))
	}
	r.add(now, contract.StateService, reportOf("state", "OutboxOld"))
	found := r.problems(now)
	require.Len(t, found, 2)
	require.Equal(t, fmt.Sprintf("on 0 (and %d more)", maxReports-1), found[0].detail)
}
