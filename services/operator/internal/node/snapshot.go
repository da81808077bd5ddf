package node

import (
	"cmp"
	"fmt"
	"slices"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
)

// Names of services in a status.
const (
	postgres   = "Postgres"
	nats       = "NATS"
	activation = "activation"
)

// Snapshot is the node at one time. It is never changed.
type Snapshot struct {
	// Err is why the node cannot be watched; the rest is of the snapshot before, or zero.
	Err    error
	Status *pb.Status
	Work   *pb.Work
	// Workers has the enrolled workers, and the revoked servers. It is nil until activation has replied.
	Workers *pb.ListWorkersResponse
	// Identities are those with the key file of a resource, by their ids in hex.
	Identities map[string]Identity
	// Named has their ids by their names. If several have one name, a retired one comes last.
	Named map[string]string
	// Actions changes the node, and Queries reads it. Check Available before.
	Actions pb.ActionServiceClient
	Queries pb.NodeServiceClient
}

// Available returns why actions would fail now.
func (s *Snapshot) Available() error { return cmp.Or(s.Err, checkActions(s.Status)) }

func checkActions(status *pb.Status) error {
	return cmp.Or(unavailable(status, nats), unavailable(status, activation))
}

// IsRevoked reports whether a person has revoked a server, and not admitted it again.
func (s *Snapshot) IsRevoked(server string) bool {
	return slices.Contains(s.Workers.GetRevoked(), server)
}

// IsEnrolled reports whether a server has a certificate or an open invitation for a role.
func (s *Snapshot) IsEnrolled(server string, role pb.WorkerRole) bool {
	return slices.ContainsFunc(s.Workers.GetEnrollments(), func(e *pb.Enrollment) bool {
		return e.Name == server && e.Role == role
	})
}

// HasOtherProtocol reports whether the node refuses a worker, because that runs another release.
func (s *Snapshot) HasOtherProtocol(server string, role pb.WorkerRole) bool {
	return slices.ContainsFunc(s.Workers.GetEnrollments(), func(e *pb.Enrollment) bool {
		return e.Name == server && e.Role == role && e.OtherProtocol
	})
}

func service(status *pb.Status, name string) *pb.Service {
	for _, s := range status.GetServices() {
		if s.Name == name {
			return s
		}
	}
	return nil
}

func unavailable(status *pb.Status, name string) error {
	switch s := service(status, name); {
	case s.GetUnavailableSince() == nil:
		return nil
	case s.Error != "":
		return fmt.Errorf("%s is unavailable: %s", name, s.Error)
	}
	return fmt.Errorf("%s is unavailable", name)
}

func byName(identities map[string]Identity) map[string]string {
	named := make(map[string]string, len(identities))
	for id, i := range identities {
		if named[i.Name] == "" || !i.Signing.Retired() {
			named[i.Name] = id
		}
	}
	return named
}
