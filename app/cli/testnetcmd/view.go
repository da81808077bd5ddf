package testnetcmd

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/liveview"
	"github.com/smeshery/smeshery/app/cli/render"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/testnet"
	"github.com/smeshery/smeshery/pkg/rewards"
)

const (
	// rowsForNodes is how many rows the table keeps, however many problems there are.
	rowsForNodes = 12
	// namedNodes is how many of the nodes with the same problem are named.
	namedNodes = 3
)

// liveView returns the nodes and their problems. If there is no room for all nodes, those that need attention come
// first.
func liveView(all []testnet.Status, size liveview.Size) []string {
	table := nodeLines(all, size.Width)
	problems, notices := findingsOf(all)
	const blankLine = 1
	findings := liveview.Findings(problems, notices, size.Without(min(size.Rows(table...), rowsForNodes)+blankLine))

	room := size.Without(size.Rows(findings...) + blankLine)
	urgentFirst := slices.Clone(all)
	slices.SortStableFunc(urgentFirst, func(a, b testnet.Status) int { return cmp.Compare(urgency(&b), urgency(&a)) })
	for shown := len(all) - 1; shown > 0 && !room.Fits(table); shown-- {
		rest := fmt.Sprintf(`… and %d more nodes; "smeshery testnet status" lists all`, len(all)-shown)
		table = append(nodeLines(urgentFirst[:shown], size.Width), rest)
	}
	return slices.Concat(table, []string{""}, findings)
}

// urgency is higher for a node that a person would rather see.
func urgency(s *testnet.Status) int {
	switch {
	case s.Differs:
		return 3
	case s.State != "running", s.Separated:
		return 2
	case s.Problems > 0:
		return 1
	default:
		return 0
	}
}

func nodeLines(all []testnet.Status, width int) []string {
	table := terminal.NewTable(width)
	writeNodes(table, all)
	return liveview.SplitLines(table.Text())
}

// writeStatus writes all nodes, and all problems with their advice.
func writeStatus(t *terminal.Table, all []testnet.Status) {
	writeNodes(t, all)
	fmt.Fprintln(t)
	problems, notices := findingsOf(all)
	render.Findings(t, problems, notices)
}

func writeNodes(t *terminal.Table, all []testnet.Status) {
	type wide = terminal.Wide
	list := t.List("node", "state", wide("layer"), "applied", "state root", "peers", "synced", wide("identities"),
		wide("balance"), "last reward", "problems", wide("memory"), wide("CPU"))
	for _, s := range all {
		state := s.State
		if s.Separated {
			state = marked(t, state+",", "separated")
		}
		applied, root := appliedState(&s)
		if s.Differs {
			root = marked(t, root, "DIFFERS")
		}
		rewarded := "-"
		if s.Rewarded > 0 {
			rewarded = fmt.Sprint("layer ", s.Rewarded)
		}
		memory, cpu := usage(&s)
		balance := fmt.Sprintf("%.1f SMH", float64(s.Balance)/rewards.SMH)
		list.Row(s.Name, state, s.Layer, applied, root, s.Peers, s.Synced, s.Identities, balance, rewarded, s.Problems,
			memory, cpu)
	}
}

// marked returns a cell with a word that needs attention. A terminal has room only for that word.
func marked(t *terminal.Table, cell, mark string) string {
	if t.IsFitted() {
		return mark
	}
	return cell + " " + mark
}

func appliedState(s *testnet.Status) (layer, root string) {
	switch {
	case s.Root == "" && s.Applied > 0: // go-spacemesh's status has no root
		return fmt.Sprint(s.Applied), "-"
	case strings.Trim(s.Root, "0") == "": // before the first layer with a state
		return "-", "-"
	default:
		return fmt.Sprint(s.Applied), fmt.Sprintf("%.10s", s.Root)
	}
}

func usage(s *testnet.Status) (memory, cpu string) {
	if s.Memory == 0 { // the node is stopped, or was not scraped yet
		return "-", "-"
	}
	return fmt.Sprintf("%d MB", s.Memory>>20), fmt.Sprintf("%.0f s", s.CPU)
}

// findingsOf returns each problem and each notice once, with the names of the nodes that have it.
func findingsOf(all []testnet.Status) (problems, notices []*pb.Problem) {
	problems = merge(all, func(s *testnet.Status) []*pb.Problem {
		if !s.Differs {
			return s.Causes
		}
		differs := &pb.Problem{
			Critical: true, Summary: "The state differs from another node's state",
			Resolution: "`smeshery testnet compare` shows the layers that differ.",
		}
		return append([]*pb.Problem{differs}, s.Causes...)
	})
	critical := slices.DeleteFunc(slices.Clone(problems), func(p *pb.Problem) bool { return !p.Critical })
	warnings := slices.DeleteFunc(problems, (*pb.Problem).GetCritical)

	// A node that does not reply reports nothing, which is no evidence that all is well.
	notices = merge(all, func(s *testnet.Status) []*pb.Problem {
		switch {
		case s.State != "running" && len(s.Notices) == 0:
			return []*pb.Problem{{Summary: s.State}}
		case s.Separated:
			return append([]*pb.Problem{{Summary: "separated from other nodes"}}, s.Notices...)
		default:
			return s.Notices
		}
	})
	return append(critical, warnings...), notices
}

// merge returns one entry for the findings of all nodes that are of the same kind. It has the texts of the first node.
func merge(all []testnet.Status, findings func(*testnet.Status) []*pb.Problem) (merged []*pb.Problem) {
	kindOf := func(p *pb.Problem) string { return cmp.Or(p.Alert, p.Summary) }
	nodesWith := make(map[string][]string)
	for i := range all {
		for _, p := range findings(&all[i]) {
			kind := kindOf(p)
			if len(nodesWith[kind]) == 0 {
				merged = append(merged, proto.CloneOf(p))
			}
			nodesWith[kind] = append(nodesWith[kind], all[i].Name)
		}
	}
	for _, p := range merged {
		p.Summary = nodeNames(slices.Compact(nodesWith[kindOf(p)])) + ": " + p.Summary
	}
	return merged
}

func nodeNames(names []string) string {
	if len(names) <= namedNodes {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", names[0], len(names)-1)
}
