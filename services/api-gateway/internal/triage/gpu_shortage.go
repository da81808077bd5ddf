package triage

import (
	"slices"
	"strings"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/platform/errclass"
)

const (
	// operatorReplica names the Kubernetes operator in reports.
	operatorReplica = "smeshery-operator"
	// maxShortageReason is the limit of contract.ProblemFinding.Error, in bytes.
	maxShortageReason = 2048

	shortageAdvice = "Give the cluster a Kubernetes node with a working GPU, and a WorkerPool whose `spec.gpu` " +
		"selects it. `kubectl describe workerpools` shows the conditions and the events. If an autoscaler is adding " +
		"a Kubernetes node, or a worker is testing its devices, wait."
)

// GPUShortage returns the report in which the Kubernetes operator says why no GPU worker is ready.
func GPUShortage(reason string, starting bool) contract.ProblemReport {
	found := []contract.ProblemFinding{{
		Problem: "GPUWorkerUnavailable", Subject: problems.WaitsForGPUWorker,
		Error: strings.ToValidUTF8(reason[:min(len(reason), maxShortageReason)], ""),
	}}
	if starting {
		return contract.ProblemReport{Replica: operatorReplica, Pending: found}
	}
	return contract.ProblemReport{Replica: operatorReplica, Findings: found}
}

// explainGPUWait gives the Kubernetes operator's reason to the storage workers that wait for a GPU worker, and then
// their problem needs no delay. The operator's report is no problem by itself: GPU workers outside of the cluster, or
// the storage workers, may compute the labels.
func explainGPUWait(all []Report) []Report {
	isShortage := func(r Report) bool {
		return r.Service == contract.APIService && r.Replica == operatorReplica
	}
	n := slices.IndexFunc(all, isShortage)
	if n < 0 {
		return all
	}
	shortage := all[n]
	all = slices.DeleteFunc(all, isShortage)
	for i := range all {
		if r := &all[i]; r.Name == shortage.Name && r.Subject == shortage.Subject {
			r.Replica = shortage.Replica
			r.Detail = shortage.Detail
			r.Class = errclass.Unknown
			r.Remedy = shortageAdvice
			r.due = r.due || shortage.due
		}
	}
	slices.SortStableFunc(all, bestExampleFirst)
	return all
}
