package smesheryv1

import "strings"

var stateWords = strings.NewReplacer("_", " ", "poet", "PoET", "data", "PoST data", "window", "registration window")

// IdentityStateOf returns the state with a name such as "proving". It returns the zero value for any other name.
func IdentityStateOf(name string) IdentityState { return IdentityState(IdentityState_value[name]) }

// Text returns the state as all clients show it. It spells out the state's name, so that people recognize the name in
// filters and metrics.
func (s IdentityState) Text() string { return stateWords.Replace(s.String()) }
