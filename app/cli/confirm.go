package cli

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"strings"

	"golang.org/x/term"
)

var errNotConfirmed = errors.New("not confirmed; nothing was changed")

// confirm asks whether a statement is true, unless --yes has answered that.
func confirm(e *env, yes bool, statement string) error {
	if yes {
		return nil
	}
	fmt.Fprintln(e.stderr, statement)
	if !e.terminal || !term.IsTerminal(int(os.Stdin.Fd())) {
		return fmt.Errorf("%w; repeat the command in a terminal, or with --yes", errNotConfirmed)
	}
	fmt.Fprint(e.stderr, "Type yes to confirm: ")
	if line, _ := bufio.NewReader(os.Stdin).ReadString('\n'); strings.TrimSpace(line) != "yes" {
		return errNotConfirmed
	}
	return nil
}
