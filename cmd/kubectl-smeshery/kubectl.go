package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
)

// remoteExitLine is how kubectl reports the exit code of a command. Its own failures end with the code 1 too, which
// must not look like a node that has a problem.
const remoteExitLine = "command terminated with exit code "

var errNotRunning = errors.New("no API gateway is running")

// exitCode is the result of a command in a pod, which has printed its own error.
type exitCode int

func (c exitCode) Error() string { return fmt.Sprint("exit code ", int(c)) }

// kubectl runs that program with the user's flags.
type kubectl struct{ flags []string }

func (k kubectl) command(ctx context.Context, args ...string) *exec.Cmd {
	return exec.CommandContext(ctx, "kubectl", slices.Concat(k.flags, args)...)
}

// output leaves the terminal to kubectl, for its errors and for a login.
func (k kubectl) output(ctx context.Context, args ...string) ([]byte, error) {
	cmd := k.command(ctx, args...)
	cmd.Stderr = os.Stderr
	if isTerminal(os.Stdin) {
		cmd.Stdin = os.Stdin
	}
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("kubectl %s: %w", args[0], err)
	}
	return out, nil
}

// execute runs a command of smeshery in the pod of a gateway. Without a terminal, the command cannot ask questions.
func (k kubectl) execute(ctx context.Context, gateway pod, command []string, terminal *os.File, out io.Writer) error {
	name := gateway.Metadata.Name
	if gateway.health() == notRunning {
		return fmt.Errorf(`%w; "kubectl -n %s describe pod %s" says why`,
			errNotRunning, gateway.Metadata.Namespace, name)
	}
	user, err := k.output(ctx, "auth", "whoami", "--output=jsonpath={.status.userInfo.username}")
	if err != nil {
		return err
	}
	cmd := k.command(ctx, slices.Concat([]string{
		"exec", name, "--container=" + nodeContainer, "--stdin", fmt.Sprint("--tty=", terminal != nil),
		"--", "smeshery", "kubectl", string(user),
	}, command)...)
	cmd.Stdout = out
	if terminal != nil {
		cmd.Stdin = terminal
	} else if _, err := cmd.StdinPipe(); err != nil { // it stays open, because its end stops the command
		return err
	}
	return runRemote(cmd)
}

// runRemote runs kubectl exec. It returns an exitCode if the command in the pod has failed, and not kubectl.
func runRemote(cmd *exec.Cmd) error {
	stderr, err := cmd.StderrPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	failedInPod := false
	lines := bufio.NewScanner(stderr)
	for lines.Scan() {
		if strings.HasPrefix(lines.Text(), remoteExitLine) {
			failedInPod = true
		} else {
			fmt.Fprintln(os.Stderr, lines.Text())
		}
	}
	_, _ = io.Copy(os.Stderr, stderr) // the rest, if a line was too long
	switch err := cmd.Wait(); {
	case err == nil:
		return nil
	case failedInPod:
		return exitCode(cmd.ProcessState.ExitCode())
	default:
		return fmt.Errorf("kubectl exec: %w", err)
	}
}
