package inbox

import (
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/assaydb/assay/ingest/queue"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog/catalogtest"
)

// OpenWatch opens a location under a root, for a test that runs the scans itself.
func OpenWatch(t *testing.T, root string, spec Spec, loader Loader, now func() time.Time) *Watch {
	t.Helper()
	b := &Inboxes{cfg: Settings{
		Dir: t.TempDir(), Roots: []string{root}, Access: access.NewStore(catalogtest.New()), Loader: loader,
		Queue: queue.New(queue.Config{Slots: 1}), Logger: slog.New(slog.DiscardHandler),
	}}
	var e entry
	e.ID, e.Name, e.Body.Spec = "id", "lab", spec

	w, err := (&poller{entry: e, inboxes: b, progress: b.progressOf(e)}).open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	w.now = now
	return w
}

// Objects lists the recorded objects by key, with the texts of their errors.
func (w *Watch) Objects() []Object {
	objects := w.progress.all()
	slices.SortFunc(objects, byKey)
	for i, o := range objects {
		objects[i].Error = w.progress.errors.explain(o)
	}
	return objects
}
