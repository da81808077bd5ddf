package storage

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
)

func withRole(name, role string) contract.Worker {
	return contract.Worker{Name: name, Role: role, Secret: "secret of " + name}
}

// offerDisk returns the tasks that a worker gets for one disk.
func (q *testQueue) offerDisk(t *testing.T, w contract.Worker, secret string, kind contract.TaskKind) []contract.Task {
	t.Helper()
	request := contract.AcquireRequest{Disks: []string{secret}, Kinds: []contract.TaskKind{kind}, Max: 1}
	reply, err := q.Acquire(t.Context(), w, request)
	require.NoError(t, err)
	return reply.Tasks
}

func TestCaller_NameBeginsEachOfItsPlaces(t *testing.T) {
	q := queue(t, Config{})
	q.mount(t, "victim:d1", contract.DiskStatus{}, data(1))
	q.submit(t, contract.PostProve, challenge(1))
	liar := withRole("liar", contract.StorageRole)
	require.Empty(t, q.offerDisk(t, liar, "victim:d1", contract.PostProve), "a stolen secret is not enough")

	_, err := q.Controller.Announce(t.Context(), liar, contract.AnnounceRequest{Disk: "other", Name: "victim:d1"})
	require.NoError(t, err)
	places, err := store.Query[string](t.Context(), q.db, "SELECT place FROM disks WHERE present").All()
	require.NoError(t, err)
	require.ElementsMatch(t, []string{"victim:d1", "liar:victim:d1"}, places)
}

func TestCaller_SurrogateNamesOnlyItsOwnDisks(t *testing.T) {
	q := queue(t, Config{})
	victim, liar := withRole("victim", contract.StorageRole), withRole("liar", contract.StorageRole)
	stolen := contract.Place{Worker: "victim", Disk: "d1"}.Surrogate()
	_, err := q.Controller.Announce(t.Context(), victim,
		contract.AnnounceRequest{Disk: stolen, Name: "d1", Copies: copiesOf(data(1))})
	require.NoError(t, err)
	_, err = q.Controller.Announce(t.Context(), liar, contract.AnnounceRequest{Disk: stolen, Name: "d1"})
	require.NoError(t, err)
	names, err := store.Query[string](t.Context(), q.db, "SELECT name FROM disks WHERE present ORDER BY place").All()
	require.NoError(t, err)
	own := contract.Place{Worker: "liar", Disk: "d1"}.Surrogate()
	require.Equal(t, []string{contract.DiskName(own), contract.DiskName(stolen)}, names)

	q.submit(t, contract.PostProve, challenge(1))
	require.Empty(t, q.offerDisk(t, liar, stolen, contract.PostProve))
	task := q.offerDisk(t, victim, stolen, contract.PostProve)[0]
	require.ErrorIs(t, q.Finish(t.Context(), done(&claim{task, liar, stolen}, proofOf(data(1), 1))), bus.Conflict)
	require.NoError(t, q.Finish(t.Context(), done(&claim{task, victim, stolen}, proofOf(data(1), 1))))
}

func TestCaller_StorageWorkerGetsNoProofsOfWork(t *testing.T) {
	q := queue(t, Config{})
	q.submit(t, contract.K2Pow, nil)
	require.Empty(t, q.offerDisk(t, withRole("rack", contract.StorageRole), "", contract.K2Pow))
	require.Len(t, q.offerDisk(t, withRole("rack/k2pow", contract.K2PowRole), "", contract.K2Pow), 1)
}

func TestCaller_OnlyAStorageWorkerSpeaksForDisks(t *testing.T) {
	q := queue(t, Config{})
	q.mount(t, "w:a", contract.DiskStatus{}, data(1))
	q.submit(t, contract.PostProve, challenge(1))
	for _, role := range []string{contract.K2PowRole, contract.GPURole, ""} {
		w := withRole("w", role)
		require.Empty(t, q.offerDisk(t, w, "w:a", contract.PostProve))
		_, announceErr := q.Controller.Announce(t.Context(), w, contract.AnnounceRequest{Disk: "w:a", Name: "a"})
		_, k2powErr := q.RequestK2Pow(t.Context(), w, contract.K2PowRequest{})
		_, hiddenErr := q.ReportHidden(t.Context(), w, contract.HiddenRequest{})
		_, permitErr := q.PermitCopy(t.Context(), w, contract.CopyPermitRequest{})
		for _, err := range []error{announceErr, k2powErr, hiddenErr, permitErr} {
			require.ErrorIs(t, err, bus.Forbidden, role)
		}
	}
	require.Len(t, q.offerDisk(t, withRole("w", contract.StorageRole), "w:a", contract.PostProve), 1)
}
