package migratecmd

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
)

// operator stops a service as soon as the command prints anything.
type operator struct {
	service *store.DB
	read    string
}

func (o *operator) Write(text []byte) (int, error) {
	o.read += string(text)
	o.service.Close()
	return len(text), nil
}

func TestMigrate_WaitsUntilIncompatibleServicesHaveStopped(t *testing.T) {
	files := fstest.MapFS{"0001_init.up.sql": {Data: []byte("CREATE TABLE thing (layer integer)")}}
	schema := store.Schema{Name: "alpha", Parts: []store.Part{{Name: "alpha", Files: files}}}
	url := storetest.URL(t, schema)
	service, err := store.Open(t.Context(), store.Config{URL: storetest.Services(t, url), Schema: schema.Name})
	require.NoError(t, err)
	defer service.Close()

	files["0002_drop.up.sql"] = &fstest.MapFile{Data: []byte("DROP TABLE thing")}
	out := &operator{service: service}
	require.NoError(t, migrateWhenStopped(t.Context(), out, url, []store.Schema{schema}))
	require.Contains(t, out.read, "waiting: "+store.ErrServicesRunning.Error())
	require.NoError(t, store.Check(t.Context(), storetest.Open(t, url, schema.Name), schema))
}
