package kind

import (
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
)

const (
	testdata = "test/e2e/kind/testdata"
	// quickSettings is the flag of `smeshery network create` for all networks of the tests.
	quickSettings = "--config=" + testdata + "/quick.yaml"
)

func open(t *testing.T) Cluster {
	t.Helper()
	needs.Suite(t)
	needs.Programs(t, "docker")
	return Open(t)
}

// during returns the namespace for another test, whose failure prints the state of its pods.
func (c Cluster) during(t *testing.T) Cluster {
	c.t = t
	t.Cleanup(func() {
		if t.Failed() {
			c.diagnose()
		}
	})
	return c
}

// prepare runs the setup of a suite, which is no subtest because -run must not leave it out.
func (c Cluster) prepare(t *testing.T, setup func()) {
	defer func() {
		if t.Failed() {
			c.diagnose()
		}
	}()
	setup()
}

var complaint = regexp.MustCompile(`(?m)^.*(WARN|ERROR|FATAL|panic).*\n`)

// diagnose prints the pods, the resources, the events and the ends of the logs, and saves the whole logs.
func (c Cluster) diagnose() {
	show := func(lines int, args ...string) {
		out, _ := c.try(c.kubectlCommand(args...)...)
		c.t.Logf("kubectl %s\n%s", strings.Join(args, " "), tail(out, lines))
	}
	show(100, "get", "pods", "--all-namespaces")
	show(30, "get", "smeshery", "--output=custom-columns=NAME:.metadata.name,STATE:.status.state,"+
		"REASONS:.status.conditions[*].reason,MESSAGES:.status.conditions[*].message")
	show(20, "get", "events", "--all-namespaces", "--field-selector=type=Warning", "--sort-by=.lastTimestamp")
	for _, p := range c.relatedPods() {
		name := p.Metadata.Namespace + "/" + p.Metadata.Name
		log := c.in(p.Metadata.Namespace).logs(p.Metadata.Name)
		c.write("logs/"+name+".log", log)
		if !p.isReady() {
			c.t.Logf("%s is not ready:\n%s", name, tail(log, 12))
		} else if complaints := complaint.FindAllString(log, -1); len(complaints) > 0 {
			c.t.Logf("the last warnings of %s:\n%s", name, tail(strings.Join(complaints, ""), 4))
		}
	}
	c.t.Logf("the whole logs are in %s", c.path("logs"))
}

func tail(text string, count int) string {
	lines := slices.Collect(strings.Lines(text))
	return strings.Join(lines[max(0, len(lines)-count):], "")
}

// isBusyMachine reports whether lost layers are only logged, because the machine itself may have cost them.
func isBusyMachine() bool { return os.Getenv("BUSY_MACHINE") != "" }

// follow runs the commands of a page of docs as they are printed, with more variables.
func (c Cluster) follow(t *testing.T, page string, variables ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "go", "test", "-vet=off", "-count=1", "-timeout=0", "-v",
		"./test/e2e/tutorials", "-page=../"+page)
	cmd.Env = append(cmd.Environ(), variables...)
	cmd.Stdout = t.Output()
	cmd.Stderr = cmd.Stdout
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	result := make(chan error, 1)
	go func() {
		result <- cmd.Run()
		close(result)
	}()
	t.Cleanup(func() { <-result })
	c.awaitWithin(startPatience, "the commands of "+page+" have ended", func() bool { return len(result) > 0 })
	require.NoError(t, <-result)
}

func since(began time.Time) time.Duration { return time.Since(began).Round(time.Second) }

func count(pattern, text string) int { return len(regexp.MustCompile(pattern).FindAllString(text, -1)) }
