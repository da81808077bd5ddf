package render

import (
	"fmt"

	"github.com/dustin/go-humanize"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

// Workers writes the storage workers, and then the workers of other roles, the invitations and the revocations.
func Workers(t *terminal.Table, r *pb.ListWorkersResponse) {
	storageWorkers(t, r.Workers)
	var rows [][]any
	for _, e := range r.Enrollments {
		if e.Joined != nil && e.Role != pb.WorkerRole_WORKER_ROLE_STORAGE {
			rows = append(rows, []any{e.Name, e.Role.Name(), "joined " + Time(e.Joined)})
		}
		if e.OtherProtocol {
			rows = append(rows, []any{e.Name, e.Role.Name(), "rejected: its release differs from the node's"})
		}
		if e.InvitedUntil != nil {
			rows = append(rows, []any{e.Name, e.Role.Name(), "invited until " + Time(e.InvitedUntil)})
		}
	}
	for _, name := range r.Revoked {
		rows = append(rows, []any{name, "all", "revoked"})
	}
	if len(rows) == 0 {
		return
	}
	fmt.Fprintln(t)
	list := t.List("server", "role", "access")
	for _, row := range rows {
		list.Row(row...)
	}
}

func storageWorkers(t *terminal.Table, all []*pb.StorageWorker) {
	list := t.List("worker", "state", "disks", "identities", "data", "free", wide("reboot"))
	counts := make(map[string]int)
	for _, worker := range all {
		state := worker.State
		counts[state]++
		list.Row(workerName(worker.Name), state, worker.Disks, worker.Identities,
			humanize.IBytes(worker.Bytes), humanize.IBytes(worker.FreeForData), rebootText(worker))
		if state == pb.WorkerDegraded {
			list.Remark(fmt.Sprintf("unavailable disks: %d of %d", worker.UnavailableDisks, worker.Disks))
		}
		list.Remark(rebootText(worker))
	}
	showCounts(t, "storage workers", counts)
}
