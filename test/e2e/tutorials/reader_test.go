package tutorials

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

var page = flag.String("page", "", "the `name` of the tutorial that TestFollow follows")

const (
	// patience is the time for a step. It allows for a network that misses its first PoET rounds.
	patience = 10 * time.Minute
	pause    = 2 * time.Second
)

// TestFollow follows one page on this machine, with its ports and with .build.
func TestFollow(t *testing.T) {
	if *page == "" {
		t.Skip("started by TestTutorials, deploy/compose/test and test/e2e/kind, with -page")
	}
	r := &reader{t: t, variables: filepath.Join(t.TempDir(), "variables"), terminals: make(map[string]*shell)}
	require.NoError(t, os.WriteFile(r.variables, nil, 0o600))
	began := time.Now()
	for _, r.step = range stepsOf(t, *page) {
		r.current = nil
		r.follow()
		t.Logf("%s.md:%d %s, after %.0f s\n%s%s", *page, r.line, r.kind, time.Since(began).Seconds(),
			r.commands, r.current.output())
	}
	require.Empty(t, r.terminals, "the page leaves commands running")
}

// reader is at a step of a page.
type reader struct {
	step
	t *testing.T
	// variables is a file with those that earlier commands have exported.
	variables string
	terminals map[string]*shell
	current   *shell
}

func (r *reader) follow() {
	began := time.Now()
	switch r.kind {
	case "untested":
		return
	case "terminal":
		r.require(r.terminals[r.terminal] == nil, "a command still runs in that terminal")
		r.current = startShell(r.t, r.commands)
		r.terminals[r.terminal] = r.current
		for !r.hasOutput() {
			r.wait(began, nil)
		}
	case "ctrl-c":
		r.current = r.terminals[r.terminal]
		r.require(r.current != nil && !r.current.hasEnded(), "no command runs in that terminal")
		delete(r.terminals, r.terminal)
		r.current.signal(syscall.SIGINT)
		r.awaitEnd()
	case "repeat":
		for r.run(); !r.hasOutput(); r.run() {
			r.wait(began, nil)
		}
	default:
		r.run()
		state := r.current.cmd.ProcessState
		r.require(state.Success() == (r.kind != "fails"), "the commands ended with "+state.String())
	}
	r.require(r.hasOutput(), "the output differs")
}

// run runs the step's commands to their end.
func (r *reader) run() {
	r.current = startShell(r.t, "source '"+r.variables+"'\n"+r.commands+"export -p >'"+r.variables+"'")
	r.awaitEnd()
}

func (r *reader) awaitEnd() {
	for began := time.Now(); !r.current.hasEnded(); {
		r.wait(began, r.current.ended)
	}
}

func (r *reader) hasOutput() bool { return missing(r.step.output, r.current.output()) == "" }

// wait pauses, unless a channel is closed earlier. It fails if more waiting cannot help.
func (r *reader) wait(began time.Time, until <-chan struct{}) {
	r.require(time.Since(began) < patience, "timeout after "+patience.String())
	for name, s := range r.terminals {
		if s.hasEnded() {
			r.require(false, "the command of terminal "+name+" has ended:\n"+s.output())
		}
	}
	select {
	case <-until:
	case <-time.After(pause):
	}
}

func (r *reader) require(ok bool, otherwise string) {
	if !ok {
		output := r.current.output()
		r.t.Fatalf("docs/tutorials/%s.md:%d: %s\n%s\nmissing line: %s\noutput:\n%s", *page, r.line, otherwise,
			r.commands, missing(r.step.output, output), output)
	}
}

// shell runs commands in a terminal, and in a process group of their own.
type shell struct {
	cmd    *exec.Cmd
	screen *screen
	ended  chan struct{}
}

func startShell(t *testing.T, commands string) *shell {
	t.Helper()
	screen, device := openScreen(t)
	defer device.Close()
	s := &shell{cmd: exec.Command("bash", "-eo", "pipefail", "-c", commands), screen: screen}
	s.cmd.Dir, s.cmd.Stdout, s.cmd.Stderr = root, device, device
	s.cmd.Env = append(os.Environ(), "TERM=xterm")
	s.cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	require.NoError(t, s.cmd.Start())
	s.ended = make(chan struct{})
	go func() {
		defer close(s.ended)
		_ = s.cmd.Wait()
		screen.awaitRest()
	}()
	t.Cleanup(func() {
		s.signal(syscall.SIGKILL)
		<-s.ended
	})
	return s
}

func (s *shell) hasEnded() bool {
	select {
	case <-s.ended:
		return true
	default:
		return false
	}
}

func (s *shell) signal(signal syscall.Signal) {
	if !s.hasEnded() {
		_ = syscall.Kill(-s.cmd.Process.Pid, signal)
	}
}

// output returns what the commands have printed so far; empty for nil.
func (s *shell) output() string {
	if s == nil {
		return ""
	}
	return s.screen.text()
}
