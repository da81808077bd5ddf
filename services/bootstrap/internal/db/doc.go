// Package db stores the published documents in the Postgres schema "bootstrap".
package db
