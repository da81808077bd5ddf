package console

import (
	"regexp"
	"slices"
	"strings"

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

func conditionOf(identity *pb.Identity) condition {
	if identity.Note == "" {
		return conditionIn(identity.State)
	}
	troubled := condition{Text: words(monitor.Attention), Tone: "bad", Filter: monitor.Attention}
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
		if _, isListed := positions[identity.Problem]; !isListed {
			positions[identity.Problem] = len(counts)
			counts = append(counts, conditionCount{condition: conditionOf(identity)})
		}
		counts[positions[identity.Problem]].Identities++
	}
	for _, state := range states {
		counts = append(counts, conditionCount{conditionIn(state.State), state.Identities - troubledIn[state.State]})
	}
	return slices.DeleteFunc(counts, func(count conditionCount) bool { return count.Identities == 0 })
}
