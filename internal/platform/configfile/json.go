package configfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/internal/platform/textfile"
)

// SyntaxError is an error of package json.
type SyntaxError struct {
	// Plain lacks the line.
	Plain    error
	withLine error
}

func (e *SyntaxError) Error() string { return e.withLine.Error() }

type jsonParser struct {
	*json.Decoder
	lines lineCounter
}

// parseJSON parses a text that must have the type to which shape points.
func parseJSON(root *node, text []byte, shape any) error {
	if json.Valid(text) {
		p := jsonParser{json.NewDecoder(bytes.NewReader(text)), lineCounter{text: text}}
		p.UseNumber()
		err := p.value(root)
		if errors.Is(err, ErrRepeated) {
			return fmt.Errorf("%w (release 0.4.0 used only the last of two identical keys)", err)
		}
		if err != nil {
			return err
		}
	}
	// Tokens have no errors for a wrong type, a number out of range or text after the value.
	if err := json.Unmarshal(text, shape); err != nil {
		return &SyntaxError{Plain: err, withLine: textfile.WithLine(text, err)}
	}
	return nil
}

func (p *jsonParser) line() int { return p.lines.lineAt(int(p.InputOffset())) }

func (p *jsonParser) value(to *node) error {
	token, err := p.Token()
	if err != nil {
		return err
	}
	if to.name == "" {
		to.line = p.line()
	}
	switch token := token.(type) {
	case json.Delim:
		if token == '{' {
			return p.container(to, section)
		}
		return p.container(to, list)
	case json.Number:
		value, _ := token.Float64() // parseJSON checks the range
		return to.setScalar(value, string(token), p.line())
	default:
		return to.setScalar(token, "", p.line())
	}
}

func (p *jsonParser) container(to *node, k kind) error {
	if err := to.become(k, p.line()); err != nil {
		return err
	}
	for p.More() {
		child, err := p.nextChild(to)
		if err != nil {
			return err
		}
		if err := p.value(child); err != nil {
			return err
		}
	}
	_, err := p.Token()
	return err
}

func (p *jsonParser) nextChild(parent *node) (*node, error) {
	if parent.kind == list {
		return parent.addItem(p.line())
	}
	key, err := p.Token()
	if err != nil {
		return nil, err
	}
	return parent.define(key.(string), p.line())
}
