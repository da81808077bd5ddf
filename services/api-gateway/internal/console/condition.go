package console

import (
	"regexp"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/services/api-gateway/internal/monitor"
)

// condition is the badge of an identity. It shows the identity's problem, and only without a problem its step.
type condition struct {
	Text, Tone string
	// Filter is the state by which the list of identities finds the identity.
	Filter string
}

// otherProblem is the filter for a problem without an entry in the runbook.
const otherProblem = "other_problem"

func conditionOf(identity *pb.Identity) condition {
	if identity.Note == "" {
		return conditionIn(identity.State)
	}
	troubled := condition{Text: words(otherProblem), Tone: "bad", Filter: filterOf(identity)}
	if problem := problems.Named(identity.Problem); problem != nil {
		troubled.Text = spellOut(problem.Name)
		if problem.Severity != problems.Critical {
			troubled.Tone = "warn"
		}
	}
	return troubled
}

// conditionIn returns the condition of an identity that has no problem.
func conditionIn(state pb.IdentityState) condition {
	return condition{Text: state.Text(), Tone: stateTone(state), Filter: state.String()}
}

// stateTone returns the class that colours a step. No step is red, because only a problem is trouble.
func stateTone(state pb.IdentityState) string {
	switch state {
	case pb.IdentityState_waiting_for_window, pb.IdentityState_waiting_for_poet,
		pb.IdentityState_waiting_to_publish, pb.IdentityState_published:
		return "good"
	case pb.IdentityState_pending, pb.IdentityState_initializing, pb.IdentityState_initial_proof,
		pb.IdentityState_waiting_for_sync, pb.IdentityState_registering, pb.IdentityState_proving,
		pb.IdentityState_publishing:
		return "busy"
	case pb.IdentityState_waiting_for_data, pb.IdentityState_stopped:
		return "warn"
	default:
		return "idle"
	}
}

var (
	capitalizedWord = regexp.MustCompile(`[A-Z][a-z]+`)
	spellings       = strings.NewReplacer(" post ", " PoST ", " poet ", " PoET ")
)

// spellOut turns the name of a problem into words, such as PostDataUnavailable into "PoST data unavailable".
func spellOut(name string) string {
	spaced := capitalizedWord.ReplaceAllStringFunc(name, func(word string) string {
		return " " + strings.ToLower(word) + " "
	})
	return strings.Join(strings.Fields(spellings.Replace(spaced)), " ")
}

// matching is Snapshot.Matching, but it filters and sorts by the conditions that the pages show as states.
func matching(now *monitor.Snapshot, r *pb.ListIdentitiesRequest) ([]*pb.Identity, error) {
	filter := proto.CloneOf(r)
	if r.State == otherProblem || problems.Named(r.State) != nil {
		filter.State = monitor.Attention
	}
	all, err := now.Matching(filter)
	if r.State != "" && r.State != monitor.Attention {
		all = slices.DeleteFunc(slices.Clone(all), func(i *pb.Identity) bool { return filterOf(i) != r.State })
	}
	if order, isReversed := strings.CutPrefix(r.Sort, "-"); order == "state" { // they are sorted by their steps
		direction := 1
		if isReversed {
			direction = -1
		}
		all = slices.SortedStableFunc(slices.Values(all), func(a, b *pb.Identity) int {
			return direction * compareProblems(a, b)
		})
	}
	return all, err
}

// filterOf returns the state by which the list of identities finds those with the same condition.
func filterOf(identity *pb.Identity) string {
	switch {
	case identity.Note == "":
		return identity.State.String()
	case problems.Named(identity.Problem) == nil:
		return otherProblem
	default:
		return identity.Problem
	}
}

// compareProblems orders identities by the names of their problems. Those without a problem come last.
func compareProblems(a, b *pb.Identity) int {
	if a.Note == "" || b.Note == "" {
		return min(len(b.Note), 1) - min(len(a.Note), 1)
	}
	return strings.Compare(filterOf(a), filterOf(b))
}

// conditionCount is how many identities are in a condition.
type conditionCount struct {
	condition
	Identities uint32
}

// countConditions counts each identity once: under its problem if it is among the troubled, or else under its step.
// The problems come first.
func countConditions(states []*pb.StateCount, troubled []*pb.Identity) []conditionCount {
	var counts []conditionCount
	troubledIn := make(map[pb.IdentityState]uint32)
	positions := make(map[string]int) // by the name of the problem
	for _, identity := range troubled {
		troubledIn[identity.State]++
		filter := filterOf(identity)
		if _, isListed := positions[filter]; !isListed {
			positions[filter] = len(counts)
			counts = append(counts, conditionCount{condition: conditionOf(identity)})
		}
		counts[positions[filter]].Identities++
	}
	for _, state := range states {
		counts = append(counts, conditionCount{conditionIn(state.State), state.Identities - troubledIn[state.State]})
	}
	return slices.DeleteFunc(counts, func(count conditionCount) bool { return count.Identities == 0 })
}
