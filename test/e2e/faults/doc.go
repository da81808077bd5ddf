// Package faults checks promise 5: what a node says is true, and names the cause. It needs root.
//
// Each fault gets a whole node of its own, which has published its first ATXs. The test injects the fault, and reads
// the status all the time. Only the true cause may ever stand at the top, also an epoch later, when its consequences
// have arrived. The test then does what the advice says, and the problem must end.
//
// Healthy nodes with restarts and imports must have no problem at any time.
// make e2e SUITE=faults runs the faults.
package faults
