package monitor

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
)

func TestK2PowWork_IsOpenOrComing(t *testing.T) {
	now := time.Unix(1e9, 0).UTC()
	f := new(farmRows)
	f.now = now
	f.tasks = []activation.Task{{Kind: contract.K2Pow}, {Kind: contract.K2Pow, Ended: &now}, {Kind: contract.PostProve}}
	f.steps = []activation.IdentityStep{
		{Step: activation.StepWaitPoet, Units: 4, Until: now.Add(48 * time.Hour)},
		{Step: activation.StepWaitPoet, Units: 4, Until: now.Add(time.Hour)},
		{Step: activation.StepWaitPoet, Units: 4, Until: now, Connected: true},
		{Step: activation.StepWaitWindow, Units: 4, Until: now},
	}
	delegates := contract.WorkerReport{Delegates: true}
	f.workers = []activation.Worker{{Seen: now}, {WorkerReport: delegates, Seen: now.Add(-time.Hour)}}
	require.Nil(t, f.k2powWork())
	f.workers[1].Seen = now
	work := f.k2powWork()
	require.EqualValues(t, 1, work.Open)
	require.Equal(t, now.Add(time.Hour), work.Expected.AsTime())
}
