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
		found := contract.ProblemFinding{Problem: name, Subject: "A message has waited {duration}", Value: 20}
		r.Findings = append(r.Findings, found)
	}
	return r
}

// shown returns the reported problems as the gateway "gateway" shows them.
func shown(r *reports, now time.Time) []problem {
	return newFarmView(healthy()).addReported(nil, r.unexpired(now), "gateway")
}

func TestReports_EndOrExpire(t *testing.T) {
	var r reports
	now := time.Now()
	r.add(now, contract.StateService, reportOf("state-2", "Overloaded"))
	r.add(now, contract.StateService, reportOf("state-1", "Overloaded", "MadeUp", "LayersBehind"))
	found := shown(&r, now)
	require.Len(t, found, 1)
	require.Equal(t, "A message has waited 20s", found[0].String())
	require.Equal(t, "process state-1 reports this (and 1 more)", found[0].detail)

	r.add(now, contract.StateService, reportOf("state-1"))
	require.Equal(t, "process state-2 reports this", shown(&r, now.Add(reportTTL))[0].detail)
	require.Empty(t, shown(&r, now.Add(reportTTL+1)))
}

func TestReports_OfTheOwnProcessShowOnlyTheError(t *testing.T) {
	var r reports
	report := reportOf("gateway", "MessagesStuck")
	report.Findings[0].Error = "no stream"
	r.add(time.Now(), contract.StateService, report)
	require.Equal(t, "no stream", shown(&r, time.Now())[0].detail)
}

func TestReports_OfOneProblemShowEachSymptom(t *testing.T) {
	var r reports
	report := reportOf("gateway", "CertificateExpiring", "CertificateExpiring")
	report.Findings[0].Subject = "a.pem expires in {duration}"
	report.Findings[1].Subject = "b.pem has expired"
	r.add(time.Now(), contract.StateService, report)
	found := shown(&r, time.Now())[0]
	require.Equal(t, "a.pem expires in 20s", found.String())
	require.Equal(t, "b.pem has expired", found.detail)
}

func TestReports_AreBoundedForEachService(t *testing.T) {
	var r reports
	now := time.Now()
	for i := range 2 * maxReports {
		r.add(now, contract.PostWorkerService, reportOf(fmt.Sprint(i), "DiskLow"))
	}
	r.add(now, contract.StateService, reportOf("state", "MessagesStuck"))
	found := shown(&r, now)
	require.Len(t, found, 2)
	require.Equal(t, maxReports, found[0].affected)
}
