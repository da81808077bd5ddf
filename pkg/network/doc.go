// Package network holds the parameters of a Spacemesh network as one value, Params
// (spec 01 §20, §24; spec 09).
//
// Presets are the built-in networks; other networks override single values with the
// configuration keys of go-spacemesh. There are no global parameters: Params is passed
// as an argument. Its RuleSchedule says which version of the rules applies in each epoch (spec 10 §1).
package network
