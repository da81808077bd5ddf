package webhook

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/dustin/go-humanize/english"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/problems"
)

// In bytes. Discord refuses more than 2,000 characters.
const maxText, maxLine = 1900, 400

// The events of messages.
const (
	eventChange    = "change"
	eventHeartbeat = "heartbeat"
	eventTest      = "test"
)

// message is the body of a request. Text, Content and Message are equal: each chat service shows one of them.
type message struct {
	Title   string `json:"title"`
	Text    string `json:"text"`
	Content string `json:"content"`
	Message string `json:"message"`

	Event   string    `json:"event"`
	Node    string    `json:"node"`
	Network string    `json:"network"`
	Time    time.Time `json:"time"`
	// Open has the problems that were raised before, and are not resolved.
	Raised   []problem `json:"raised"`
	Resolved []problem `json:"resolved"`
	Open     []problem `json:"open"`
}

type problem struct {
	Problem    string            `json:"problem"`
	Severity   problems.Severity `json:"severity"`
	Summary    string            `json:"summary"`
	Detail     string            `json:"detail,omitempty"`
	Resolution string            `json:"resolution,omitempty"`
	Cost       string            `json:"cost,omitempty"`
	// Consequences are the summaries of the problems that it has caused.
	Consequences []string `json:"consequences,omitempty"`
}

func severity(e *entry) problems.Severity {
	if e.Critical {
		return problems.Critical
	}
	return problems.Warning
}

func describe(all []*entry) []problem {
	out := make([]problem, len(all))
	for i, e := range all {
		out[i] = problem{
			Problem: e.Problem.Alert, Severity: severity(e), Summary: cut(e.Summary, maxLine),
			Detail: cut(e.Detail, maxLine), Resolution: e.Resolution, Cost: e.Cost,
		}
		for _, consequence := range e.Consequences {
			out[i].Consequences = append(out[i].Consequences, cut(consequence.Summary, maxLine))
		}
	}
	return out
}

// encode returns the body for some changes.
func encode(event, node string, s *pb.Status, c changes) []byte {
	m := message{
		Event: event, Node: node, Network: s.Network, Time: s.Time.AsTime().Truncate(time.Second),
		Raised: describe(c.raised), Resolved: describe(c.resolved), Open: describe(c.open),
	}
	m.Title = fmt.Sprintf("Smeshery %s (%s): %s", node, s.Network, m.verdict(s))
	m.Text = fit(slices.Concat([]string{m.Title}, m.lines(s)))
	m.Content = m.Text
	m.Message = m.Text
	body, _ := json.Marshal(m) // it has only texts and a time of the protocol
	return body
}

func (m *message) verdict(s *pb.Status) string {
	switch count := len(m.Raised) + len(m.Open); {
	case m.Event == eventTest:
		return "this is a test"
	case count == 0 && len(s.Notices) > 0:
		return "no problem needs attention"
	case count == 0:
		return "all is well"
	case count == 1:
		return "1 problem needs attention"
	default:
		return fmt.Sprintf("%d problems need attention", count)
	}
}

// lines returns the text of a message, with the most important lines first.
func (m *message) lines(s *pb.Status) (out []string) {
	for _, p := range m.Raised {
		line := strings.ToUpper(string(p.Severity)) + ": " + p.Summary
		if p.Detail != "" {
			line += " - " + p.Detail
		}
		out = append(out, line)
		if len(p.Consequences) > 0 {
			out = append(out, "Caused by this: "+strings.Join(p.Consequences, "; "))
		}
		if p.Cost != "" {
			out = append(out, p.Cost)
		}
	}
	for _, p := range m.Resolved {
		out = append(out, "Resolved: "+p.Summary)
	}
	for _, p := range m.Open {
		out = append(out, "Still open: "+p.Summary)
	}
	if len(m.Raised) > 0 {
		out = append(out, "To do: "+m.Raised[0].Resolution)
	}
	if i := pb.IncomeOf(s.Income, s.Epoch); m.Event != eventChange && i != nil {
		out = append(out, fmt.Sprintf("Epoch %d: %s", i.Epoch, i.Text()))
	}
	return out
}

// harmless removes the mentions and links of chat services: a detail may quote a PoET or a worker.
var harmless = strings.NewReplacer("@", "(at)", "<", "(", ">", ")", "](", "] (")

// fit joins as many lines as a chat message can have.
func fit(lines []string) string {
	var text strings.Builder
	for i, line := range lines {
		line = cut(harmless.Replace(strings.Join(strings.FieldsFunc(line, unicode.IsControl), " ")), maxLine)
		if text.Len()+len(line) > maxText {
			fmt.Fprintf(&text, "and %s; see smeshery status", english.Plural(len(lines)-i, "more line", ""))
			break
		}
		text.WriteString(line + "\n")
	}
	return strings.TrimSpace(text.String())
}

func cut(text string, bytes int) string { return strings.ToValidUTF8(text[:min(len(text), bytes)], "") }
