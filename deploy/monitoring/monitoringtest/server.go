package monitoringtest

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"regexp"
	"syscall"
	"time"
)

// Server is a running Prometheus or Alertmanager.
type Server struct {
	// URL is the base URL of its API.
	URL string

	command *exec.Cmd
	ended   chan struct{}
}

// find returns the path of a program.
func find(name string) (string, error) {
	path, err := exec.LookPath(name)
	if err != nil {
		return "", fmt.Errorf("%s is missing: %w", name, err)
	}
	return path, nil
}

// launch starts a server on a free port, in its own process group, and waits until it is ready.
func launch(ctx context.Context, name string, args ...string) (*Server, error) {
	program, err := find(name)
	if err != nil {
		return nil, err
	}
	s := &Server{ended: make(chan struct{})}
	args = append(args, "--web.listen-address=127.0.0.1:0", "--log.level=info")
	s.command = exec.CommandContext(context.WithoutCancel(ctx), program, args...)
	s.command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	log, err := s.command.StderrPipe()
	if err != nil {
		return nil, err
	}
	if err := s.command.Start(); err != nil {
		return nil, fmt.Errorf("start %s: %w", name, err)
	}
	address := make(chan string, 1)
	go s.watch(log, address)
	select {
	case a := <-address:
		s.URL = "http://" + a
	case <-s.ended:
		return nil, fmt.Errorf("%s exited before it listened", name)
	case <-ctx.Done():
		s.Stop()
		return nil, context.Cause(ctx)
	}
	if err := s.ready(ctx); err != nil {
		s.Stop()
		return nil, err
	}
	return s, nil
}

var listening = regexp.MustCompile(`msg="Listening on" address=(127\.0\.0\.1:[0-9]+)`)

// watch reads the address from the log, then the rest of the log, and waits for the process.
func (s *Server) watch(log io.Reader, address chan<- string) {
	lines := bufio.NewScanner(log)
	lines.Buffer(nil, 1<<20)
	for lines.Scan() {
		if m := listening.FindStringSubmatch(lines.Text()); m != nil {
			select {
			case address <- m[1]:
			default:
			}
		}
	}
	_ = s.command.Wait()
	close(s.ended)
}

func (s *Server) ready(ctx context.Context) error {
	poll := time.NewTicker(20 * time.Millisecond)
	defer poll.Stop()
	for {
		if _, err := get(ctx, s.URL+"/-/ready"); err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-s.ended:
			return errors.New("the server exited before it was ready")
		case <-poll.C:
		}
	}
}

// Stop stops the process and waits for it.
func (s *Server) Stop() {
	_ = syscall.Kill(-s.command.Process.Pid, syscall.SIGTERM)
	late := time.AfterFunc(10*time.Second, func() { _ = syscall.Kill(-s.command.Process.Pid, syscall.SIGKILL) })
	defer late.Stop()
	<-s.ended
}
