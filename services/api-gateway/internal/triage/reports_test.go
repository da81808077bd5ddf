package triage

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/platform/errclass"
)

func reportOf(replica string, names ...string) contract.ProblemReport {
	r := contract.ProblemReport{Replica: replica}
	for _, name := range names {
		found := contract.ProblemFinding{Problem: name, Subject: "A message has waited {duration}", Value: 20}
		r.Findings = append(r.Findings, found)
	}
	return r
}

type noFarm struct{ Farm }

func (noFarm) AddScopes(*Problem, []Report, string) {}

// shown returns the reported problems as the gateway "gateway" shows them.
func shown(r *Triage, now time.Time) []Problem {
	return r.addReported(nil, r.Reports(now), noFarm{})
}

func TestReports_EndOrExpire(t *testing.T) {
	r := New(problems.Setup{}, "gateway", time.Minute)
	now := time.Now()
	r.Receive(now, contract.StateService, reportOf("state-2", "Overloaded"))
	r.Receive(now, contract.StateService, reportOf("state-1", "Overloaded", "MadeUp", "LayersBehind"))
	found := shown(r, now)
	require.Len(t, found, 1)
	require.Equal(t, "A message has waited 20s", found[0].String())
	require.Equal(t, "process state-1 reports this (and 1 more)", found[0].Detail)

	r.Receive(now, contract.StateService, reportOf("state-1"))
	require.Equal(t, "process state-2 reports this", shown(r, now.Add(reportTTL))[0].Detail)
	require.Empty(t, shown(r, now.Add(reportTTL+1)))
}

func TestReports_OfTheOwnProcessShowOnlyTheError(t *testing.T) {
	r := New(problems.Setup{}, "gateway", time.Minute)
	report := reportOf("gateway", "MessagesStuck")
	report.Findings[0].Error = "no stream"
	r.Receive(time.Now(), contract.StateService, report)
	require.Equal(t, "no stream", shown(r, time.Now())[0].Detail)
}

func TestReports_OfOneProblemShowEachSymptom(t *testing.T) {
	r := New(problems.Setup{}, "gateway", time.Minute)
	report := reportOf("gateway", "CertificateExpiring", "CertificateExpiring")
	report.Findings[0].Subject = "a.pem expires in {duration}"
	report.Findings[1].Subject = "b.pem has expired"
	r.Receive(time.Now(), contract.StateService, report)
	found := shown(r, time.Now())[0]
	require.Equal(t, "a.pem expires in 20s", found.String())
	require.Equal(t, "b.pem has expired", found.Detail)
}

func TestReports_AreBoundedForEachService(t *testing.T) {
	r := New(problems.Setup{}, "gateway", time.Minute)
	now := time.Now()
	for i := range 2 * maxReports {
		r.Receive(now, contract.PostWorkerService, reportOf(fmt.Sprint(i), "DiskLow"))
	}
	r.Receive(now, contract.StateService, reportOf("state", "MessagesStuck"))
	found := shown(r, now)
	require.Len(t, found, 2)
	require.Equal(t, maxReports, found[0].Affected)
}

func TestReports_ServiceThatIsDownGetsTheErrorOfItsWork(t *testing.T) {
	for sender, isBelieved := range map[string]bool{contract.StateService: true, contract.PostWorkerService: false} {
		r := New(problems.Setup{}, "gateway", time.Minute)
		r.Receive(time.Now(), sender, contract.ProblemReport{Findings: []contract.ProblemFinding{{
			Problem: "WorkFailing", Subject: "state: leading",
			Error: "an error", ErrorClass: string(errclass.DatabaseReadOnly),
		}}})
		down := NewProblem(problems.ServiceDown, contract.StateService, "")
		found := r.addReported([]Problem{down}, r.Reports(time.Now()), noFarm{})
		require.Equal(t, isBelieved, found[0].Class == errclass.DatabaseReadOnly, sender)
	}
}
