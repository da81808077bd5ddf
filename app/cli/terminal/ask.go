package terminal

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"strings"

	"golang.org/x/term"
)

var errNotConfirmed = errors.New("not confirmed; nothing was changed")

// Confirm asks whether a statement is true, unless --yes has answered that.
func (ui *UI) Confirm(yes bool, statement string) error {
	if yes {
		return nil
	}
	fmt.Fprintln(ui.Stderr, statement)
	if ui.Keyboard == nil {
		return fmt.Errorf("%w; repeat the command in a terminal, or with --yes", errNotConfirmed)
	}
	fmt.Fprint(ui.Stderr, "Type yes to confirm: ")
	if line, _ := bufio.NewReader(ui.Keyboard).ReadString('\n'); strings.TrimSpace(line) != "yes" {
		return errNotConfirmed
	}
	return nil
}

var errNoTerminal = errors.New("cannot ask for the password without a terminal; use --password-file")

// AskHidden reads a line from the terminal without echo.
func (ui *UI) AskHidden(prompt string) (string, error) {
	fd := int(os.Stdin.Fd())
	if !term.IsTerminal(fd) {
		return "", errNoTerminal
	}
	fmt.Fprint(ui.Stderr, prompt)
	defer fmt.Fprintln(ui.Stderr)
	line, err := term.ReadPassword(fd)
	if err != nil {
		return "", errNoTerminal
	}
	return string(line), nil
}
