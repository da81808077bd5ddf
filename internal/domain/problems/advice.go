package problems

import (
	"fmt"
	"strings"
)

// The functions of this file are the Advice of problems.

func adviseOnDatabase(s Setup, _ Place) string {
	switch {
	case s.PrivateDatabase:
		return "The node runs its own Postgres, and starts it again by itself. If that fails, correct what the " +
			"error names; " + s.log("Postgres") + " has more."
	case s.Manager == Kubernetes:
		return "Look at the pods of Postgres with `kubectl get pods`, or ask the operator of your external server. " +
			"The node reconnects by itself."
	default:
		return "Start the Postgres server that `--database` names, if it is stopped. If it runs, correct what the " +
			"error names; a refusal points to `listen_addresses` or a firewall. The node reconnects by itself."
	}
}

func adviseOnNATS(s Setup, _ Place) string {
	switch {
	case s.OneProcess:
		return "The node has a built-in NATS server, so " + s.log("NATS") + " has the reason."
	case s.Manager == Kubernetes:
		return "Look at the pods of NATS with `kubectl get pods`, or ask the operator of your external servers. " +
			"The node reconnects by itself."
	default:
		return "Start a NATS server that `--nats` names, if none runs. Otherwise correct what the error " +
			"names. The node reconnects by itself."
	}
}

func adviseOnMissingService(s Setup, at Place) string {
	switch {
	case s.Manager == Kubernetes:
		return fmt.Sprintf("Find the pod of %s with `kubectl get pods`. If it does not run, `kubectl describe pod` "+
			"says why. Otherwise `kubectl logs` has the reason.", at.Service)
	case s.OneProcess:
		return fmt.Sprintf("If you start the node with `--target`, add %s to that list. Otherwise %s has the reason.",
			at.Service, s.log(at.Service))
	default:
		return fmt.Sprintf("If no process has %s in its `--target`, start one. Otherwise check whether that "+
			"process is frozen, and read its log.", at.Service)
	}
}

func adviseOnStoppedPoet(s Setup, at Place) string {
	if at.Subject != PoetAbsent {
		return ""
	}
	if s.Manager == Kubernetes {
		return adviseOnMissingService(s, at)
	}
	return "Start the node with its `--poet-listener` again. If it has that flag, " + s.log(at.Service) +
		" has the reason. If you have removed the PoET on purpose, this problem ends after an epoch, or after a day."
}

func adviseOnUnableProcess(s Setup, at Place) string {
	service, cause, _ := strings.Cut(at.Subject, ": ")
	if cause != "hung" {
		return ""
	}
	return "Some work does not end, so " + s.restart(service) + ". `/healthz` of the process names that work."
}

func adviseOnFullDisk(s Setup, _ Place) string {
	switch {
	case s.Manager == Kubernetes:
		return "Enlarge the PersistentVolumeClaim of that pod now. Nothing needs a restart afterwards."
	case s.OneProcess:
		return "Free space on that disk now, or enlarge it. Delete nothing in the node's own directories. Nothing " +
			"needs a restart afterwards."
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
		return "A container has the clock of its machine, so synchronise the clocks of the machines with NTP. The " +
			"node then continues by itself. If it has only one peer, check the clock of that peer too."
	}
	return ""
}

func adviseOnMissingKey(s Setup, _ Place) string {
	if s.Manager == Kubernetes {
		return "Restore the keys from a backup (`docs/operations/backups.md`). To give an identity up, retire " +
			"it before its key is removed."
	}
	return "Put the key files back into the directory `identities` of the data directory, and " +
		s.restart("activation") + ". To give an identity up, export it before its key is removed."
}

func adviseOnFailingWork(s Setup, at Place) string {
	service, _, _ := strings.Cut(at.Subject, ": ")
	return failingResolution + " For more, see " + s.log(service) + "."
}
