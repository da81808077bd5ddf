package render

import (
	"fmt"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

// Workers writes the storage workers, and then all certificates, invitations and revocations.
func Workers(t *terminal.Table, r *pb.ListWorkersResponse) {
	StorageWorkers(t, r)
	if len(r.Enrollments)+len(r.Revoked) == 0 {
		return
	}
	fmt.Fprintln(t)
	list := t.List("server", "role", "access")
	for _, e := range r.Enrollments {
		if e.Joined != nil {
			list.Row(e.Name, e.Role.Name(), "joined "+Time(e.Joined))
		}
		if e.InvitedUntil != nil {
			list.Row(e.Name, e.Role.Name(), "invited until "+Time(e.InvitedUntil))
		}
	}
	for _, name := range r.Revoked {
		list.Row(name, "all", "revoked")
	}
}
