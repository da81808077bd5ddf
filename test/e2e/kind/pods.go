package kind

import (
	"slices"
	"time"
)

const (
	instanceLabel  = "app.kubernetes.io/instance"
	componentLabel = "app.kubernetes.io/component"
)

// pod has the fields of a Pod that are needed here.
type pod struct {
	Metadata struct {
		Name, Namespace, UID string
		Labels               map[string]string
		DeletionTimestamp    *time.Time
	}
	Spec struct {
		NodeName   string
		Containers []struct {
			Image string
			Args  []string
		}
	}
	Status struct {
		Phase, HostIP                            string
		ContainerStatuses, InitContainerStatuses []container
	}
}

type container struct {
	Name, ContainerID string
	Ready             bool
	RestartCount      int
	State             struct {
		Running *struct{}
		Waiting struct{ Reason string }
	}
}

// pods lists the pods that have not ended, with flags of kubectl get.
func (c Cluster) pods(flags ...string) []pod {
	c.t.Helper()
	var list struct{ Items []pod }
	get := []string{"get", "pods", "--output=json", "--field-selector=status.phase!=Succeeded,status.phase!=Failed"}
	c.decode(c.kubectl(append(get, flags...)...), &list)
	return list.Items
}

func (p pod) isReady() bool {
	containers := p.Status.ContainerStatuses
	return p.Metadata.DeletionTimestamp == nil && len(containers) > 0 && containers[0].Ready
}

// isHopeless reports whether more waiting cannot help the pod.
func (p pod) isHopeless() bool {
	const mostRestarts = 4
	containers := slices.Concat(p.Status.InitContainerStatuses, p.Status.ContainerStatuses)
	return slices.ContainsFunc(containers, func(c container) bool {
		reason := c.State.Waiting.Reason
		keepsCrashing := reason == "CrashLoopBackOff" && c.RestartCount > mostRestarts
		return keepsCrashing || reason == "ErrImageNeverPull" || reason == "InvalidImageName"
	})
}

// all reports whether there are items, and a condition holds for each.
func all[T any](items []T, holds func(T) bool) bool {
	return len(items) > 0 && !slices.ContainsFunc(items, func(item T) bool { return !holds(item) })
}
