// Package consensustest runs the leader of consensus without Postgres, for the simulation
// (docs/development/testing.md).
//
// Everything but the tables and the election is the code of a node. Tables is consensus's schema in
// memory; a test compares it with Postgres. The caller provides the tables of activation and state, and
// serves their subjects on the bus.
package consensustest
