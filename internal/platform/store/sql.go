package store

import "embed"

//go:embed sql/*.sql
var sqlFiles embed.FS

var statement = MustLoadStatements(sqlFiles).Named
