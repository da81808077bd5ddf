package monitor

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/services/api-gateway/internal/triage"
)

func TestGPUShortage_ExplainsWhyNewDataWaits(t *testing.T) {
	const reason = "workerpool/gpus: 3 Insufficient nvidia.com/gpu"
	waits := []contract.ProblemFinding{
		{Problem: "GPUWorkerUnavailable", Subject: problems.WaitsForGPUWorker, Value: 40, Error: "no such host"},
	}
	for name, c := range map[string]struct {
		worker   contract.ProblemReport
		starting bool
		isShown  bool
	}{
		"other GPUs do the work":     {},
		"the data has begun to wait": {worker: contract.ProblemReport{Pending: waits}, isShown: true},
		"a worker is starting":       {worker: contract.ProblemReport{Pending: waits}, starting: true},
		"a start takes long":         {worker: contract.ProblemReport{Findings: waits}, starting: true, isShown: true},
	} {
		t.Run(name, func(t *testing.T) {
			s := newStory()
			s.triage.Receive(s.now, contract.PostWorkerService, c.worker)
			s.triage.Receive(s.now, contract.APIService, triage.GPUShortage(reason, c.starting))
			if !c.isShown {
				require.Empty(t, s.after(time.Second))
				return
			}
			require.Equal(t, "GPUWorkerUnavailable", s.after(time.Second))
			shown := s.status.Problems[0]
			require.Equal(t, "New PoST data has waited 40s for a GPU worker", shown.Summary)
			require.Equal(t, "process smeshery-operator reports this: "+reason, shown.Detail)
			require.Contains(t, shown.Resolution, "spec.gpu")
		})
	}
}
