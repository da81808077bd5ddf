// Package smeshing runs a worker for each identity that this process holds: from the
// initial PoST proof over the registration at PoETs to an ATX in each epoch (spec 04
// §4–5, §12, §20).
//
//	data ─► initial proof ─► ┌► challenge ─► registrations ─► PoET proof ─► PoST proof ─► ATX ┐
//	                         └─────────────────────────── next epoch ─────────────────────────┘
//
// Each arrow is a transaction that requires the identity's lease under its term. A worker
// reads the rows at the start of an attempt and does the steps that are missing. So after
// a restart, or in another process, it resumes and makes the same ATX byte by byte. The
// guard signs; what it refuses is aborted.
//
// An ATX is validated before it is signed, and never dropped afterwards. While an identity may not sign, the worker
// registers on the unsigned ATX. If the last signed ATX is missing, it waits, and shows the identity as halted.
//
// A worker follows one PoET schedule at a time (ADR 0058). It takes another one only between two challenges, and
// never builds two challenges for one publish epoch.
//
// A worker talks to each PoET in a child of its own, so none waits for another (ADR 0039). It gets
// certificates while it waits for the window. It concludes that an ATX does not exist only
// when the node is synced. Before it registers, it leaves the cores to the challenges of others for a bounded time.
//
// Work that identities have in common is done once: the search for an ATX to build on
// (search), and everything about PoETs (package poets). Steps, events and registrations are
// written in batches. Package clock waits, so that tests can move the time.
//
// Failure: a failed attempt is retried as spec 04 §5.5 says, with rows retained or deleted
// accordingly, and the reason stored in the table of steps. Timeouts and pauses are parts of
// the time until the next PoET round (ADR 0034). A panic in a worker or its children restarts
// that worker only.
package smeshing
