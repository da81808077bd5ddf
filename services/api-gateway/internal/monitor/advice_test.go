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
	adviceFor := func(classes ...errclass.Class) (advice []string) {
		rows := healthy()
		for i, class := range classes {
			rows.steps[i].Unavailable = true
			rows.steps[i].Message = "an error"
			rows.steps[i].MessageClass = class
		}
		for _, p := range newFarmView(rows).problems {
			advice = append(advice, p.Describe(problems.Setup{}).Resolution)
		}
		return advice
	}
	require.Equal(t, []string{errclass.Permission.Advice()}, adviceFor(errclass.Permission, errclass.Permission))
	require.Equal(t, []string{errclass.Permission.Advice(), errclass.Metadata.Advice()},
		adviceFor(errclass.Permission, errclass.Metadata))
	require.Len(t, adviceFor(errclass.Refused, errclass.Timeout), 1)
	require.NotContains(t, adviceFor(errclass.Unknown)[0], "initialize")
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
