// Package webhook sends a node's problems to a URL, for operators without Alertmanager (ADR 0061).
//
// There is no queue. A ledger has the problems that the receiver knows, and a message is the difference between the
// ledger and the present problems. So a receiver that was unavailable gets one message, and memory is bounded by the
// catalogue of problems.
//
// One gateway sends, and notifies the others of its ledger. Another gateway continues with that ledger when the
// notifications end. Without NATS all gateways send, since a message twice is better than none.
//
// The URLs are secrets. They are in files, which are read for each request, and no error or log has a part of them.
package webhook
