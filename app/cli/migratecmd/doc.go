// Package migratecmd has the command migrate, which prepares a database for the services of this release.
package migratecmd
