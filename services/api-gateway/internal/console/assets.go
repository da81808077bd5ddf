package console

import (
	"bytes"
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"html/template"
	"io/fs"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"time"
)

//go:embed static templates
var files embed.FS

// assetVersion changes with the static files, so that browsers can cache them for ever.
var assetVersion = sync.OnceValue(func() string {
	sum := sha256.New()
	_ = fs.WalkDir(files, "static", func(path string, _ fs.DirEntry, _ error) error {
		raw, _ := files.ReadFile(path) // fails only for directories
		sum.Write(raw)
		return nil
	})
	return hex.EncodeToString(sum.Sum(nil)[:6])
})

func serveAsset(w http.ResponseWriter, r *http.Request) {
	raw, err := files.ReadFile(strings.TrimPrefix(r.URL.Path, "/"))
	if err != nil {
		http.NotFound(w, r)
		return
	}
	if r.URL.RawQuery == assetVersion() {
		w.Header().Set("Cache-Control", "max-age=31536000, immutable")
	}
	http.ServeContent(w, r, r.URL.Path, time.Time{}, bytes.NewReader(raw))
}

// parseTemplates combines each page with the layout and the shared parts.
func (c *Console) parseTemplates() error {
	pages, err := fs.Glob(files, "templates/pages/*.html")
	if err != nil {
		return err
	}
	c.templates = make(map[string]*template.Template)
	for _, path := range pages {
		name := strings.TrimSuffix(filepath.Base(path), ".html")
		if c.templates[name], err = template.New(name).Funcs(c.functions()).ParseFS(files,
			"templates/*.html", path); err != nil {
			return err
		}
	}
	return nil
}
