// Package node is the operator's view of its Spacemesh node. One query reads all identities at an
// interval, so that the load on Postgres does not depend on how often controllers run.
package node
