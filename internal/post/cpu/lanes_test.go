package cpu

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestLaneTrial_FollowsTheFaster(t *testing.T) {
	trial := laneTrial{all: 8}
	for _, faster := range []int{8, 4, 8} {
		chosen := 0
		for job := range trialEvery {
			speed := 100.0
			if trial.lanes() == faster {
				chosen++
				speed = 110
				if job < 4 {
					speed = 1 // disturbed
				}
			}
			trial.record(speed)
		}
		require.Equal(t, trialEvery-trialJobs, chosen)
	}
}
