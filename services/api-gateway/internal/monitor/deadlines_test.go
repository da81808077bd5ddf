package monitor

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
)

func TestNextDeadline_IsOneThatAnIdentityHas(t *testing.T) {
	closes := mainnet.RoundStart(31)
	closesNext := mainnet.RoundStart(32)
	before := closes.Add(-time.Minute)
	after := closes.Add(time.Minute)
	var (
		proving     = activation.IdentityStep{Step: activation.StepProve, Publish: 30}
		registering = activation.IdentityStep{Step: activation.StepRegister, Publish: 31}
		registered  = activation.IdentityStep{Step: activation.StepWaitPoet, Publish: 31}
		stopped     = activation.IdentityStep{Step: activation.StepStopped}
	)
	for name, c := range map[string]struct {
		first, second activation.IdentityStep
		now           time.Time
		deadline      string
		at            time.Time
	}{
		"all have registered":   {registered, registered, before, "ATX due", closesNext},
		"the round has begun":   {registered, registered, after, "ATX due", closesNext},
		"one still registers":   {registered, registering, before, "registration closes", closes},
		"one still proves":      {registering, proving, before, "ATX due", closes},
		"one proves too late":   {registered, proving, after, "ATX due", mainnet.PublishEnds(30)},
		"the other is stopped":  {stopped, registered, before, "ATX due", closesNext},
		"all are stopped":       {stopped, stopped, before, "registration closes", closes},
		"the rows are outdated": {registering, registering, after, "registration closes", closesNext},
	} {
		t.Run(name, func(t *testing.T) {
			f := healthy()
			for i, step := range []activation.IdentityStep{c.first, c.second} {
				f.steps[i].Step = step.Step
				f.steps[i].Publish = step.Publish
			}
			next := newFarmView(f).nextDeadline(c.now)
			require.Equal(t, c.deadline, next.Name)
			require.WithinDuration(t, c.at, next.Time.AsTime(), 0)
		})
	}
}
