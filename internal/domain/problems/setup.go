package problems

import (
	"cmp"
	"fmt"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/errclass"
)

// Manager is what starts the processes of a node.
type Manager string

// Managers. The zero value is a person, or a program that we do not recognize.
const (
	Systemd    Manager = "systemd"
	Container  Manager = "container"
	Kubernetes Manager = "kubernetes"
)

// Setup is how a node is run.
type Setup struct {
	Manager Manager
	// PrivateDatabase is set if the node starts its own Postgres.
	PrivateDatabase bool
	// OneProcess is set if all services but the storage workers run in one process, with an embedded NATS server.
	OneProcess bool
}

// Advise returns what the operator of a node should do about a finding whose error has a class.
func (s Setup) Advise(f Finding, class errclass.Class) string {
	if advice := class.Advice(); advice != "" && class != f.Refines {
		return advice
	}
	if f.Advice == nil {
		return f.Resolution
	}
	return cmp.Or(f.Advice(s, f.Place), f.Resolution)
}

// restart returns the instruction to restart the process of a service, without a full stop.
func (s Setup) restart(service string) string {
	switch {
	case s.Manager == Kubernetes:
		return fmt.Sprintf("restart the pod that runs %s with `kubectl delete pod POD`", service)
	case !s.OneProcess:
		return "restart the process that runs " + service
	case s.Manager == Systemd:
		return "run `systemctl restart smeshery`"
	case s.Manager == Container:
		return "restart the node's container"
	default:
		return "restart the node"
	}
}

// log names the log of a service.
func (s Setup) log(service string) string {
	switch {
	case s.Manager == Kubernetes:
		return fmt.Sprintf("`kubectl logs` for the pod that runs %s", service)
	case !s.OneProcess, service == contract.PostWorkerService:
		return "the log of the process that runs " + service
	case s.Manager == Systemd:
		return "`journalctl -u smeshery`"
	case s.Manager == Container:
		return "the node's container log"
	default:
		return "the node's log"
	}
}
