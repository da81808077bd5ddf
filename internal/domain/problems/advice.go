package problems

import (
	"fmt"
	"strings"
)

// The functions of this file are the Advice of problems.

func adviseOnDatabase(s Setup, _ Place) string {
	switch {
	case s.PrivateDatabase:
		return "The node runs its own Postgres and restarts it automatically. If that fails, fix the reported error; " +
			s.log("Postgres") + " has the details."
	case s.Manager == Kubernetes:
		return "Check the Postgres pods with `kubectl get pods`, or contact the administrator of your external " +
			"server. The node reconnects automatically."
	default:
		return "Start the Postgres server given in `--database` if it is stopped. If it is running, fix the reported " +
			"error; a refused connection points to `listen_addresses` or a firewall. The node reconnects automatically."
	}
}

func adviseOnNATS(s Setup, _ Place) string {
	switch {
	case s.OneProcess:
		return "The node has an embedded NATS server, so " + s.log("NATS") + " has the reason."
	case s.Manager == Kubernetes:
		return "Check the NATS pods with `kubectl get pods`, or contact the administrator of your external servers. " +
			"The node reconnects automatically."
	default:
		return "If none of the NATS servers in `--nats` is running, start one. Otherwise fix the reported error. The " +
			"node reconnects automatically."
	}
}

func adviseOnMissingService(s Setup, at Place) string {
	switch {
	case s.Manager == Kubernetes:
		return fmt.Sprintf("Find the %s pod with `kubectl get pods`. If it is not running, `kubectl describe pod` "+
			"says why. Otherwise check `kubectl logs`.", at.Service)
	case s.OneProcess:
		return fmt.Sprintf("If you start the node with `--target`, add %s to that list. Otherwise %s has the reason.",
			at.Service, s.log(at.Service))
	default:
		return fmt.Sprintf("If no process has %s in its `--target`, start one. Otherwise check whether that process "+
			"is frozen and read its log.", at.Service)
	}
}

func adviseOnStoppedPoet(s Setup, at Place) string {
	if at.Subject != PoetAbsent {
		return ""
	}
	if s.Manager == Kubernetes {
		return adviseOnMissingService(s, at)
	}
	return "Restart the node with `--poet-listener`. If that flag is already set, " + s.log(at.Service) +
		" has the reason. If you removed the PoET on purpose, this problem clears after an epoch or a day."
}

func adviseOnUnableProcess(s Setup, at Place) string {
	service, cause, _ := strings.Cut(at.Subject, ": ")
	if cause != "hung" {
		return ""
	}
	return "An operation is hung, so " + s.restart(service) + ". The `/healthz` endpoint of the process names the " +
		"operation."
}

func adviseOnFullDisk(s Setup, _ Place) string {
	switch {
	case s.Manager == Kubernetes:
		return "Expand that pod's PersistentVolumeClaim now. No restart is needed."
	case s.OneProcess:
		return "Free up space on that disk now, or enlarge it. Do not delete anything in the node's own directories. " +
			"No restart is needed."
	default:
		return ""
	}
}

func adviseOnMissingWorker(s Setup, _ Place) string {
	if s.Manager == Kubernetes {
		return "`kubectl get smeshery` shows each StoragePool and WorkerPool, and `kubectl describe` says why " +
			"one has no running pod."
	}
	return ""
}

func adviseOnClock(s Setup, _ Place) string {
	if s.Manager == Kubernetes || s.Manager == Container {
		return "Containers use the host's clock, so synchronize the hosts' clocks with NTP. The node then recovers " +
			"automatically. If it has only one peer, check that peer's clock too."
	}
	return ""
}

func adviseOnMissingKey(s Setup, _ Place) string {
	if s.Manager == Kubernetes {
		return "Restore the keys from a backup (`docs/operations/backups.md`). To give up an identity, retire it " +
			"before you remove its key."
	}
	return "Put the key files back into `identities` in the data directory, and " +
		s.restart("activation") + ". To give up an identity, export it before you remove its key."
}

func adviseOnFailingWork(s Setup, at Place) string {
	service, _, _ := strings.Cut(at.Subject, ": ")
	return failingResolution + " For details, see " + s.log(service) + "."
}
