package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// kubectlFlags select the cluster and the user. Each has a value, and no command of smeshery has one of them.
var kubectlFlags = []string{
	"-n", "--namespace", "--context", "--kubeconfig", "--cluster", "--user", "--as", "--as-group",
}

const releaseFlag = "--release"

// errNoValue keeps an unset variable from selecting another node.
var errNoValue = errors.New("needs a value")

// commandLine has the arguments of the plugin, divided by who reads them.
type commandLine struct {
	kubectl kubectl
	release string
	command []string
}

// parse accepts the plugin's flags at any place. A library cannot do that, because the other flags are unknown here.
func parse(args []string) (line commandLine, _ error) {
	for len(args) > 0 && args[0] != "--" {
		word := args[0]
		args = args[1:]
		name, value, hasValue := strings.Cut(word, "=")
		if isJoined := name != "-n" && strings.HasPrefix(name, "-n"); isJoined { // as in -nfarm
			line.kubectl.flags = append(line.kubectl.flags, word)
			continue
		}
		if name != releaseFlag && !slices.Contains(kubectlFlags, name) {
			line.command = append(line.command, word)
			continue
		}
		if !hasValue && len(args) > 0 {
			value = args[0]
			args = args[1:]
		}
		switch {
		case value == "":
			return line, fmt.Errorf("%s %w", name, errNoValue)
		case name == releaseFlag:
			line.release = value
		default:
			line.kubectl.flags = append(line.kubectl.flags, name+"="+value)
		}
	}
	line.command = append(line.command, args...)
	return line, nil
}

func (l commandLine) asksForUsage() bool {
	return len(l.command) == 0 || l.command[0] == "--help" || l.command[0] == "-h"
}

// bundleFile returns the file of the command "node support-bundle FILE".
func (l commandLine) bundleFile() (string, bool) {
	last := len(l.command) - 1
	file := l.command[last]
	return file, slices.Equal(l.command[:last], bundleCommand) && !strings.HasPrefix(file, "-")
}
