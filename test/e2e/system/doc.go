// Package system has the system tests. They run the commands that users run, and check what users
// see. Each file has one scenario and is named after its fault. Package harness starts the nodes,
// injects the faults and has the common checks.
//
// It is a separate module, so that dependencies of these tests are not dependencies of the node.
package system
