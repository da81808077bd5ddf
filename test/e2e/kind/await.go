package kind

import (
	"slices"
	"strings"
	"time"
)

const (
	// patience is enough for an identity that has missed a registration to earn again.
	patience = 5 * time.Minute
	// startPatience is for a whole installation.
	startPatience = 12 * time.Minute
	// Each check starts programs, which take the cores from the nodes.
	pollInterval = 2 * time.Second
	// pollsPerInspection says how often a wait looks for hopeless pods.
	pollsPerInspection = 15
)

// await waits until a condition holds, and returns how long that took. what describes the condition.
func (c Cluster) await(what string, holds func() bool) time.Duration {
	c.t.Helper()
	return c.awaitWithin(patience, what, holds)
}

func (c Cluster) awaitWithin(timeout time.Duration, what string, holds func() bool) time.Duration {
	c.t.Helper()
	began := time.Now()
	c.t.Logf("%s waiting until %s", began.Format(time.TimeOnly), what)
	for polls := 1; !holds(); polls++ {
		if time.Since(began) > timeout {
			c.t.Fatalf("waited %v in vain until %s. The last command was:\n%s", timeout, what, *c.lastCommand)
		}
		if polls%pollsPerInspection == 0 {
			c.requireHope()
		}
		<-time.After(pollInterval)
	}
	return time.Since(began).Round(time.Second)
}

func (c Cluster) requireHope() {
	c.t.Helper()
	for _, p := range c.relatedPods() {
		if p.isHopeless() {
			c.t.Fatalf("the pod %s/%s cannot start: %+v", p.Metadata.Namespace, p.Metadata.Name, p.Status)
		}
	}
}

// relatedPods also lists the pods in the namespaces whose names begin with this one, such as those of the workers.
func (c Cluster) relatedPods(flags ...string) []pod {
	c.t.Helper()
	return slices.DeleteFunc(c.pods(append(flags, "--all-namespaces")...), func(p pod) bool {
		return !strings.HasPrefix(p.Metadata.Namespace, c.namespace)
	})
}
