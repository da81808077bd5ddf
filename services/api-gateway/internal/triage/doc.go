// Package triage turns all problems of a node into what an operator is told: the causes, each with its consequences.
//
// The problems come from the gateway's own checks, and from the reports of processes. A problem stands below another
// one if the catalogue of package problems says that the other can cause it, both concern the same objects, and their
// errors do not contradict that. When either of them began plays no part.
//
// A cause is an alert once it, or one of its consequences, has lasted for its delay. It is only a notice
//
//   - while a healthy node could have it too, as during a restart,
//   - while it is planned maintenance that endangers no proof, or
//   - if it has not happened again since the end of something that can cause it.
package triage
