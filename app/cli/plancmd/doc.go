// Package plancmd has the command plan, which calculates whether planned hardware proves its data in time.
//
// All identities of a PoET schedule must prove within its cycle gap. The margin is the time from the last proof to the
// end of the gap, and a plan fits if no margin is negative. Package outlook has the arithmetic.
package plancmd
