package smesheryv1

import "strings"

var stateWords = strings.NewReplacer("_", " ", "poet", "PoET", "data", "PoST data", "window", "registration window")

// StateText returns the state of an identity as all clients show it. It spells out the state's name, so that people
// recognize the name in filters and metrics, and an older client can show a new state.
func StateText(state string) string { return stateWords.Replace(state) }
