// Package posttest prepares directories of PoST data for tests.
package posttest
