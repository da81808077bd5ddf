// Package webhook sends a node's problems to a URL, for operators without Alertmanager (docs/design/services.md).
//
// There is no queue. A ledger has the problems that the receiver knows, and a message is the difference between the
// ledger and the current problems. So a receiver that was unavailable gets one message, and memory is bounded by the
// catalogue of problems.
//
// One gateway sends, and notifies the others of its ledger. Another gateway continues with that ledger when the
// notifications end. Without NATS all gateways send, since a message twice is better than none.
//
// The URLs are secrets. They are in files, which are read for each request, and no error or log has a part of them.
//
// An alert is a problem in the monitor's snapshot, and is due once it has lasted long enough. Its size is the number of
// things that it affects. It is raised when it is sent, open afterwards, and resolved when it has been absent for a
// minute. The dead man's switch is a second URL, whose owner raises an alarm when the calls stop.
package webhook
