// Package engine holds consensus's state: the tortoise, the mesh's markers, the ATX
// index, beacons and certificates, with the database behind them.
//
// The Engine validates ballots and proposals. Its parts are ActiveSets, Certificates, the Oracle, and the Progress of
// layers. They share a core, which has the tortoise and the index.
//
// One lock guards the state of the pure packages. Handlers verify signatures and VRF
// proofs without it, in parallel; one writer stores ballots in batches, and they enter
// the tortoise after they are stored. Layers are processed one at a time.
//
// The Index has the ATXs of the tortoise's window, and loads later epochs when they are
// needed. Loops over a whole epoch or set hold the lock for one piece at a time, or read a view
// without it.
//
// Open rebuilds everything from Postgres. Rows of other services arrive through feeds
// (docs/data.md), which are read to their end before a layer is processed and whenever a
// ballot refers to an unknown ATX.
package engine
