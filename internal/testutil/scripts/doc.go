// Package scripts tests the shell scripts that users and releases depend on, each in a temporary repository.
package scripts
