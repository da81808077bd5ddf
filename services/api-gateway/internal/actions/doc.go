// Package actions changes a node for its operator. It implements smeshery.v1.ActionService, which the
// console's forms call, too. Callers have checked the operator's role. Both go through [API], which refuses what
// a Kubernetes resource owns.
//
// An action is validated, written to the audit, done, and its result is written to the audit. Nothing is
// done if the first entry cannot be written. An action continues if its caller leaves.
//
// The audit is the log of actions, which the activation service stores. "An activation" is one replica of that service.
// A snapshot is package monitor's view of the node at one time. To drain a disk is to move all PoST data off it.
package actions
