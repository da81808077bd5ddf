package main

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"slices"
	"syscall"

	"github.com/spf13/cobra"
)

// goSpacemeshFlag adds --go-spacemesh. The result returns the program's path, which is empty without the flag. It may
// start the command again, so call it before anything is written.
func goSpacemeshFlag(c *cobra.Command) func() (string, error) {
	file := c.Flags().String("go-spacemesh", "", "`file` of the go-spacemesh program")
	return func() (string, error) {
		if *file == "" {
			return "", nil
		}
		path, err := executable("--go-spacemesh", *file)
		if err != nil {
			return "", err
		}
		return path, isolate(c.Context())
	}
}

// isolate replaces the process by the same command in a new network namespace, unless it has only loopback already.
// go-spacemesh serves its metrics on all addresses, and its defaults name the servers of mainnet.
func isolate(ctx context.Context) error {
	links, err := net.Interfaces()
	if err != nil || !slices.ContainsFunc(links, func(l net.Interface) bool {
		return l.Flags&(net.FlagUp|net.FlagLoopback) == net.FlagUp
	}) {
		return err
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	args := []string{"--net", "sh", "-c", `ip link set lo up && exec "$@"`, "sh"}
	if os.Geteuid() != 0 {
		args = slices.Insert(args, 0, "--map-current-user", "--keep-caps")
	}
	trial := exec.CommandContext(ctx, "unshare", args...)
	if out, err := trial.CombinedOutput(); err != nil {
		return fmt.Errorf("go-spacemesh needs a network with only loopback: %w: %s; install unshare and ip and run as "+
			"root, or use a container without a network", err, bytes.TrimSpace(out))
	}
	fmt.Fprintf(os.Stderr, "The nodes run in the network namespace of process %d, with only loopback.\n", os.Getpid())
	return syscall.Exec(trial.Path, slices.Concat(trial.Args, []string{self}, os.Args[1:]), os.Environ())
}
