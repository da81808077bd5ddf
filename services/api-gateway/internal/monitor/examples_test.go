package monitor

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/post/enrollment"
)

func TestAdvice_FollowsTheClassOfEachError(t *testing.T) {
	adviceFor := func(classes ...errclass.Class) string {
		rows := healthy()
		for i, class := range classes {
			rows.steps[i].Unavailable = true
			rows.steps[i].Message = "an error"
			rows.steps[i].MessageClass = class
		}
		return newFarmView(rows).problems[0].advise(problems.Setup{})
	}
	require.Equal(t, errclass.Permission.Advice(), adviceFor(errclass.Permission, errclass.Permission))
	require.Equal(t, "For 0.key: "+errclass.Permission.Advice()+" For 1.key: "+errclass.Metadata.Advice(),
		adviceFor(errclass.Permission, errclass.Metadata))
	require.NotContains(t, adviceFor(errclass.Unknown), "initialize")
}

func TestAdvice_ServiceThatIsDownGetsTheErrorOfItsWork(t *testing.T) {
	for sender, isBelieved := range map[string]bool{contract.StateService: true, contract.PostWorkerService: false} {
		reported := problemsIn(contract.ProblemReport{Findings: []contract.ProblemFinding{{
			Problem: "LayerWorkFailing", Subject: "state: anything failed",
			Error: "an error", ErrorClass: string(errclass.DatabaseReadOnly),
		}}}, sender)
		down := newProblem(problems.ServiceDown, contract.StateService, "")
		found := newFarmView(healthy()).addReported([]problem{down}, reported, "")
		require.Equal(t, isBelieved, found[0].advise(problems.Setup{}) == errclass.DatabaseReadOnly.Advice(), sender)
	}
}

func TestAdvice_ForAnUnreportedDiskUsesWhatTheNodeKnows(t *testing.T) {
	rows := &farmRows{now: time.Now(), servers: map[string]enrollment.Server{"stolen": {Access: enrollment.Revoked}}}
	classOf := func(worker string, runs bool) errclass.Class {
		disk := &farm.Disk{Place: contract.Place{Worker: worker}, Mounted: true, WorkerRuns: runs}
		return rows.errorClassOf(disk)
	}
	require.Equal(t, errclass.Silent, classOf("rack", false))
	require.Equal(t, errclass.NotServed, classOf("rack", true))
	require.Equal(t, errclass.WorkerRevoked, classOf("stolen", false))
}
