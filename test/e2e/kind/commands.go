package kind

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
)

// Reporter is a test, or the command of `make kind`. Fatalf does not return.
type Reporter interface {
	Helper()
	Logf(format string, args ...any)
	Fatalf(format string, args ...any)
}

// commandTimeout allows for the first build of the images.
const commandTimeout = 15 * time.Minute

// object is a document of JSON or YAML.
type object = map[string]any

func (c Cluster) check(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatalf("%v", err)
	}
}

// pipe runs a command with an input, and returns its standard output. An error has the rest of what it printed.
func (c Cluster) pipe(input string, command ...string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), commandTimeout)
	defer cancel()
	var out, messages bytes.Buffer
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Stdin = strings.NewReader(input)
	cmd.Stdout = &out
	cmd.Stderr = &messages
	err := cmd.Run()
	*c.lastCommand = fmt.Sprintf("$ %s\n%.6000s%s", strings.Join(command, " "), &out, &messages)
	if err != nil {
		err = fmt.Errorf("%w:\n%s", err, *c.lastCommand)
	}
	return out.String(), err
}

func (c Cluster) try(command ...string) (string, error) { return c.pipe("", command...) }

func (c Cluster) succeeds(command ...string) bool {
	_, err := c.try(command...)
	return err == nil
}

// feed is pipe for a command that must succeed.
func (c Cluster) feed(input string, command ...string) string {
	c.t.Helper()
	out, err := c.pipe(input, command...)
	c.check(err)
	return out
}

// run runs a command that must succeed, and returns its standard output without the space around it.
func (c Cluster) run(command ...string) string {
	c.t.Helper()
	return strings.TrimSpace(c.feed("", command...))
}

// kubectlCommand returns a command of kubectl in the namespace.
func (c Cluster) kubectlCommand(args ...string) []string {
	return append([]string{"kubectl", "--namespace=" + c.namespace}, args...)
}

func (c Cluster) kubectl(args ...string) string {
	c.t.Helper()
	return c.run(c.kubectlCommand(args...)...)
}

func (c Cluster) helm(args ...string) string {
	c.t.Helper()
	return c.run(append([]string{"helm", "--namespace=" + c.namespace}, args...)...)
}

func (c Cluster) apply(manifest string) {
	c.t.Helper()
	c.feed(manifest, c.kubectlCommand("apply", "--filename=-")...)
}

// field returns the result of a JSONPath, or nothing if the resource does not exist.
func (c Cluster) field(resource, path string) string {
	c.t.Helper()
	return c.kubectl("get", resource, "--ignore-not-found", "--output=jsonpath={"+path+"}")
}

// onServer runs a script as root on a Kubernetes node.
func (c Cluster) onServer(server, script string, args ...string) string {
	c.t.Helper()
	return c.run(append([]string{"docker", "exec", server, "sh", "-ec", script, "sh"}, args...)...)
}

func (c Cluster) decode(text string, into any) {
	c.t.Helper()
	c.check(json.Unmarshal([]byte(text), into))
}

func (c Cluster) encode(value any) string {
	c.t.Helper()
	text, err := json.Marshal(value)
	c.check(err)
	return string(text)
}

// path returns the path of one of the cluster's files.
func (c Cluster) path(name string) string { return filepath.Join(c.dir, name) }

func (c Cluster) read(path string) string {
	c.t.Helper()
	text, err := os.ReadFile(path)
	c.check(err)
	return string(text)
}

// write replaces one of the cluster's files, and returns its path.
func (c Cluster) write(name, text string) string {
	c.t.Helper()
	path := c.path(name)
	c.check(os.MkdirAll(filepath.Dir(path), 0o700))
	c.check(atomicfile.Replace(path, []byte(text), 0o600))
	return path
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
