package gatewaytest

import (
	"os"
	"path/filepath"

	"github.com/smeshery/smeshery/app/config"
	apigateway "github.com/smeshery/smeshery/services/api-gateway"
)

// Config returns the defaults of a node, without a console.
func Config() apigateway.Config {
	s := config.Defaults()
	s.Smeshery.Console.Listener = ""
	return apigateway.Config{
		API: s.API.API, Gateway: s.Smeshery.Gateway, ConnLimits: s.Smeshery.Limits,
		CheckpointDir: filepath.Join(os.TempDir(), "smeshery-checkpoints"),
	}
}
