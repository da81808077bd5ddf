package enrollment

import "time"

// Access is what the list allows a server, in the best of its roles.
type Access int

// The values of Access. A server that is not in the list has the zero value.
const (
	// NeedsInvitation means that the server was admitted again, or that its invitation has expired.
	NeedsInvitation Access = iota + 1
	Invited
	Joined
	Revoked
)

// Server is the access of one server.
type Server struct {
	Access Access
	// IsExpected is set if an operator is working on the server, or has locked it out. Such a server is shown even if
	// it has neither disks nor a running worker.
	IsExpected bool
}

// Servers returns the servers of the list that the replicas share, by name.
func Servers(shared map[string]Entry, now time.Time) map[string]Server {
	l := list(shared)
	servers := make(map[string]Server)
	for _, w := range l.workers() {
		access := NeedsInvitation
		if entry := l.of(w); entry.Key != "" {
			access = Joined
		} else if now.Before(entry.InvitedUntil) {
			access = Invited
		}
		access = max(access, servers[w.Server].Access)
		servers[w.Server] = Server{Access: access, IsExpected: access == Invited}
	}
	for name, entry := range l {
		if validateName(name) != nil { // the entry of a worker
			continue
		}
		wasJustAdmitted := now.Sub(time.UnixMicro(entry.Version)) < invitationLifetime
		if entry.Revoked {
			servers[name] = Server{Access: Revoked, IsExpected: true}
		} else if servers[name].Access <= NeedsInvitation {
			servers[name] = Server{Access: NeedsInvitation, IsExpected: wasJustAdmitted}
		}
	}
	return servers
}
