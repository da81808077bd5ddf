package workers

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	policyv1 "k8s.io/api/policy/v1"

	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
)

// budgets returns for each protected server how long its timer still runs, in whole minutes.
func (w *world) budgets() map[string]time.Duration {
	var all policyv1.PodDisruptionBudgetList
	require.NoError(w.t, w.List(w.t.Context(), &all))
	left := make(map[string]time.Duration)
	for _, budget := range all.Items {
		var timer batchv1.Job
		require.NoError(w.t, w.Get(w.t.Context(), w.WorkerKey(budget.OwnerReferences[0].Name), &timer))
		expires := timer.CreationTimestamp.Add(time.Duration(*timer.Spec.ActiveDeadlineSeconds) * time.Second)
		left[budget.Spec.Selector.MatchLabels[api.LabelStorageWorker]] = expires.Sub(w.now).Round(time.Minute)
	}
	return left
}

func TestBudget_LastsWhileProofsAreDue(t *testing.T) {
	w, pool := newFarm(t)
	w.setGap(time.Hour)
	w.run(api.Ready, both...)
	require.Empty(t, w.budgets())

	w.now = w.now.Add(3 * time.Hour)
	w.run(api.Ready, both...)
	require.Equal(t, map[string]time.Duration{"a": 10 * time.Hour}, w.budgets())
	require.EqualValues(t, 1, pool.Status.Proving)

	w.setGap(0) // the gap of another schedule overlaps
	w.run(api.Ready, both...)
	require.Equal(t, map[string]time.Duration{"a": 12 * time.Hour}, w.budgets())

	w.setGap(14 * 24 * time.Hour)
	w.run(api.Ready, both...)
	require.Empty(t, w.budgets())
}

func TestBudget_BeginsAndStaysWithoutTheNode(t *testing.T) {
	w, _ := newFarm(t)
	w.setGap(time.Hour)
	w.snapshot.Err = errors.New("no gateway")
	w.now = w.now.Add(time.Hour)
	w.run("NodeUnavailable", both...)
	w.snapshot.Work = nil // the operator has restarted
	w.run("NodeUnavailable", both...)
	require.Equal(t, map[string]time.Duration{"a": 12 * time.Hour}, w.budgets())
}

func TestBudget_BeginsAfterARestartWithoutTheNode(t *testing.T) {
	w, pool := newFarm(t)
	w.setGap(time.Hour)
	w.run(api.Ready, both...)
	w.snapshot.Err = errors.New("no gateway")
	w.snapshot.Work = nil
	w.run("NodeUnavailable", both...)
	require.Empty(t, w.budgets())

	w.now = w.now.Add(time.Hour)
	w.run("NodeUnavailable", both...)
	require.Equal(t, map[string]time.Duration{"a": 12 * time.Hour}, w.budgets())

	w.now = w.now.Add(12 * time.Hour)
	w.run("NodeUnavailable", both...)
	require.Zero(t, w.budgets()["a"], "its timer has run out")
	require.Zero(t, pool.Status.Proving)
}
