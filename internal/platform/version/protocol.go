package version

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"sync"

	busv1 "github.com/smeshery/smeshery/api/bus/v1"
)

// Protocol names the internal protocol of this program, such as v1.2.3-0a1b2c3d. The services and the workers of a node
// work together only if they have the same one.
//
// Nobody has to raise it. It changes with each release, because the meaning of a message can change without its
// definition. Between releases, it changes with the definitions.
var Protocol = sync.OnceValue(func() string { return protocolOf(next, busv1.Sources) })

func protocolOf(release string, sources fs.ReadFileFS) string {
	sum := sha256.New()
	names, _ := fs.Glob(sources, "*.proto") // the pattern is valid
	for _, name := range names {
		text, _ := sources.ReadFile(name) // embedded files are always readable
		sum.Write(text)
	}
	return fmt.Sprintf("%s-%.4x", release, sum.Sum(nil))
}
