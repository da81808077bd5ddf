// Package lint tests the rules of the architecture: imports of pure packages, independence of services,
// package comments, and that subjects and writes to tables are only where they belong.
package lint
