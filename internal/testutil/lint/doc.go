// Package lint tests the rules of the architecture: the layout of the tree and the direction of imports, the purity of
// pkg, the places of SQL and of subjects, the one way to start goroutines and to pause, and the length of lines.
// It also tests that the released programs link no test equipment.
package lint
