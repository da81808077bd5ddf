package kind

import (
	"bufio"
	"io"
	"net/http"
	"os/exec"
	"path"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
)

func (c Cluster) has(resource string) bool {
	return c.succeeds(c.kubectlCommand("get", resource)...)
}

func (c Cluster) hasRelease(name string) bool {
	return c.succeeds("helm", "--namespace="+c.namespace, "status", name)
}

func (c Cluster) pod(name string) (p pod) {
	c.t.Helper()
	c.decode(c.kubectl("get", "pod", name, "--output=json"), &p)
	return p
}

// logs returns what the containers of a pod have printed, as far as they have started.
func (c Cluster) logs(pod string, flags ...string) string {
	out, _ := c.try(append(c.kubectlCommand("logs", pod, "--all-containers", "--ignore-errors"), flags...)...)
	return out
}

func (c Cluster) awaitLog(pod, text string, flags ...string) {
	c.t.Helper()
	c.await(pod+" logs "+text, func() bool { return strings.Contains(c.logs(pod, flags...), text) })
}

func (c Cluster) awaitNoPods(selector string) {
	c.t.Helper()
	c.await("no pod has "+selector, func() bool { return len(c.relatedPods("-l", selector)) == 0 })
}

func (c Cluster) awaitField(resource, path, value string) time.Duration {
	c.t.Helper()
	return c.await(resource+" has "+path+" = "+value, func() bool { return c.field(resource, path) == value })
}

// awaitReason waits until the condition Ready of a resource has a reason.
func (c Cluster) awaitReason(resource, reason string) {
	c.t.Helper()
	c.awaitField(resource, `.status.conditions[?(@.type=="Ready")].reason`, reason)
}

func (c Cluster) patch(resource string, spec object) {
	c.t.Helper()
	c.kubectl("patch", resource, "--type=merge", "--patch="+c.encode(object{"spec": spec}))
}

// connects reports whether a pod can open a connection. It fails the test if it cannot try.
func (c Cluster) connects(pod, address string) bool {
	c.t.Helper()
	probe := c.kubectlCommand("exec", pod, "--", "smeshery", "node", "wait", "--timeout=3s", "tcp://"+address)
	_, err := c.try(probe...)
	if err != nil && !strings.Contains(err.Error(), "command terminated with exit code") {
		c.check(err)
	}
	return err == nil
}

// forward calls a function with a local address that leads to a port of a pod or a Service, unless that fails.
func (c Cluster) forward(target string, port int, use func(address string)) {
	cmd := exec.Command("kubectl", "--namespace="+c.namespace, "port-forward", target, ":"+strconv.Itoa(port))
	out, err := cmd.StdoutPipe()
	c.check(err)
	c.check(cmd.Start())
	defer cmd.Wait()
	defer cmd.Process.Kill()
	line, _ := bufio.NewReader(out).ReadString('\n')
	if address := regexp.MustCompile(`127\.0\.0\.1:\d+`).FindString(line); address != "" {
		use(address)
	}
}

// request returns the body of a successful response, and otherwise nothing.
func (c Cluster) request(method, url, body string) string {
	r, err := http.NewRequest(method, url, strings.NewReader(body))
	c.check(err)
	response, err := (&http.Client{Timeout: 20 * time.Second}).Do(r)
	if err != nil {
		*c.lastCommand = err.Error()
		return ""
	}
	defer response.Body.Close()
	content, err := io.ReadAll(response.Body)
	*c.lastCommand = url + ": " + response.Status + "\n" + tail(string(content), 5)
	if err != nil || response.StatusCode != http.StatusOK {
		return ""
	}
	return string(content)
}

// signal sends a signal to the program of a pod, which Kubernetes cannot do.
func (c Cluster) signal(p pod, signal string) error {
	id := path.Base(p.Status.ContainerStatuses[0].ContainerID)
	_, err := c.try("docker", "exec", p.Spec.NodeName, "ctr", "-n", "k8s.io", "tasks", "kill", "--signal", signal, id)
	return err
}

// freeze stops the second server until the test ends, or calls thaw. Its connections stay open.
func (c Cluster) freeze(t *testing.T) (thaw func()) {
	c.run("docker", "pause", c.secondServer)
	thaw = sync.OnceFunc(func() { c.run("docker", "unpause", c.secondServer) })
	t.Cleanup(thaw)
	return thaw
}

// drain evicts the pods of the second server, as the guide says, and returns all that kubectl has printed.
func (c Cluster) drain(t *testing.T) string {
	t.Cleanup(c.uncordon)
	const script = `kubectl drain "$0" --ignore-daemonsets --delete-emptydir-data --timeout=3m 2>&1`
	return c.run("sh", "-c", script, c.secondServer)
}

func (c Cluster) uncordon() { c.kubectl("uncordon", c.secondServer) }

// processes returns the containers of pods by the pods' names. A restart or a new pod changes them.
func processes(pods ...pod) map[string]string {
	ids := make(map[string]string)
	for _, p := range pods {
		for _, container := range p.Status.ContainerStatuses {
			ids[p.Metadata.Name] += container.ContainerID
		}
	}
	return ids
}

// volumes returns the directory in which the server of a pod has its Secrets and its temporary files.
func (p pod) volumes() string { return "/var/lib/kubelet/pods/" + p.Metadata.UID + "/volumes" }
