package tasks

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
)

func TestFollower_ThatDoesNotReadMissesNoWork(t *testing.T) {
	f := &follower{worker: contract.Worker{Name: "slow", Role: contract.StorageRole}}
	f.add(&contract.WorkerNotice{Work: []contract.TaskKind{contract.PostInit}})
	for range 2 * contract.MaxNoticeEntries {
		f.add(&contract.WorkerNotice{
			Work: []contract.TaskKind{contract.PostProve}, Solutions: make([]contract.K2PowSolution, 1),
		})
	}
	require.Equal(t, []contract.TaskKind{contract.PostInit, contract.PostProve}, f.pending.Work)
	require.Len(t, f.pending.Solutions, contract.MaxNoticeEntries)
}
