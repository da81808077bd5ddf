package tagstore

import (
	"embed"

	"github.com/smeshery/smeshery/internal/platform/store"
)

//go:embed sql/*.sql
var sqlFiles embed.FS

var statement = store.MustLoadStatements(sqlFiles).Named
