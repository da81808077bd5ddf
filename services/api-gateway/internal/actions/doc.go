// Package actions changes a node for its operator. It implements smeshery.v1.ActionService, which the
// console's forms call, too. Callers have checked the operator's role. Both go through [API], which refuses what
// a Kubernetes resource owns.
//
// An action is validated, written to the audit, done, and its result is written to the audit. Nothing is
// done if the first entry cannot be written. An action continues if its caller leaves.
//
// An action with a dry run is planned in the same way both times. Its confirmation is a hash of the plan, so a request
// with a confirmation does nothing but what was shown. If its work goes on after the request, the action has a goal,
// which is stored with its first result. Any gateway stores the final result once the goal is reached or out of reach.
//
// The audit is the log of actions, which the activation service stores. "An activation" is one replica of that service.
// A snapshot is package monitor's view of the node at one time. To drain a disk is to move all PoST data off it.
package actions
