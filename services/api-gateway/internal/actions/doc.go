// Package actions changes a node for its operator. It implements smeshery.v1.ActionService, which the
// console's forms call, too. Callers have checked the operator's role.
//
// An action is validated, written to the audit, done, and its result is written to the audit. Nothing is
// done if the first entry cannot be written. An action continues if its caller leaves.
package actions
