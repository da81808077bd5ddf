// Package logfile writes logs to files that are rotated by size, so that they cannot fill the disk of a database.
package logfile
