// Package problems defines what can go wrong with a node: the name, the severity, the threshold, the consequences and
// the entry in the runbook of each problem. The console, the CLI and the alerts show these problems and define none
// (docs/design/services.md).
//
// There is one problem for each thing that an operator does. It may have several symptoms, which have no names.
//
// A problem is found in one of two places:
//
//   - Each process records the problems with a Code where they happen (package health). Its SelfCheck collects them
//     for the gateways, which add them to the node's status.
//   - The gateway finds the others in rows and replies, with the thresholds of this package.
//
// Each problem declares what it can cause, and these declarations have no cycle. The status shows a problem at the top
// only if no other problem explains it.
//
// The catalogue does not guess at causes. Where a finding has an error, package errclass has the advice.
//
// A process exports a problem that it finds as a metric (Tracker) after its delay. So an
// alert about a process depends neither on NATS nor on a gateway.
package problems
