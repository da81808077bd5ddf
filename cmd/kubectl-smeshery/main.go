package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"golang.org/x/term"
)

// These exit codes are those of smeshery.
const (
	exitError       = 2
	exitInterrupted = 130
)

const usage = `Runs a smeshery command against a node in Kubernetes.

Usage: kubectl smeshery [-n NAMESPACE] [--context NAME] [--kubeconfig FILE]
                        [--release NAME] COMMAND

Examples:
  kubectl smeshery status
  kubectl smeshery disk drain rack1:d3
  kubectl smeshery node support-bundle support.zip

"kubectl smeshery help" asks the node for a list of its commands.
`

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, os.Args[1:])
	interrupted := ctx.Err() != nil
	stop()
	code, isFromNode := errors.AsType[exitCode](err)
	switch {
	case err == nil:
	case isFromNode:
		os.Exit(int(code))
	case interrupted:
		os.Exit(exitInterrupted)
	default:
		fmt.Fprintf(os.Stderr, "kubectl smeshery: %v\n", err)
		os.Exit(exitError)
	}
}

func run(ctx context.Context, args []string) error {
	line, err := parse(args)
	if err != nil {
		return err
	}
	if line.asksForUsage() {
		fmt.Print(usage)
		return nil
	}
	gateway, err := line.kubectl.findGateway(ctx, line.release)
	if err != nil {
		return err
	}
	if file, ok := line.bundleFile(); ok {
		return line.kubectl.writeBundle(ctx, gateway, file)
	}
	if isTerminal(os.Stdin) && isTerminal(os.Stdout) {
		return line.kubectl.execute(ctx, gateway, line.command, os.Stdin, os.Stdout)
	}
	return line.kubectl.execute(ctx, gateway, line.command, nil, os.Stdout)
}

func isTerminal(f *os.File) bool { return term.IsTerminal(int(f.Fd())) }
