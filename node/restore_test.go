package node_test

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/node"
	"github.com/assaydb/assay/node/backup"
	"github.com/assaydb/assay/node/config"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/object/s3"
)

// TestRestoreBackup restores a backup, keeps writing to the same mirror, then restores a later backup.
func TestRestoreBackup(t *testing.T) {
	place := "file://" + filepath.Join(t.TempDir(), "mirror")
	objects, err := object.Open(t.Context(), place, s3.Open)
	if err != nil {
		t.Fatal(err)
	}
	open := func(data string) *node.Node {
		t.Helper()
		settings, err := config.Load(config.Source{
			Flags:  map[string]string{"data": data, "mirror": place, "http": "127.0.0.1:0", "memory": "256MiB"},
			Lookup: func(string) (string, bool) { return "", false },
		})
		if err != nil {
			t.Fatal(err)
		}

		n, err := node.Open(t.Context(), settings, slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatal(err)
		}
		return n
	}
	load := func(n *node.Node, value int) {
		t.Helper()
		body := fmt.Sprintf("a\n%d\n", value)
		if _, err := n.Loader().Load(t.Context(), &ingest.Request{
			Table: "t", Source: "s", Period: "p", Body: strings.NewReader(body), Ack: write.AckMirror,
		}); err != nil {
			t.Fatal(err)
		}
	}
	save := func(n *node.Node) string {
		t.Helper()
		b, err := backup.New(backup.Config{Objects: objects, Catalog: n.Catalog()}).Create(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return b.Name
	}
	end := func(n *node.Node) {
		t.Helper()
		if err := n.Close(); err != nil {
			t.Fatal(err)
		}
	}
	back := func(name string) *node.Node {
		t.Helper()
		data := filepath.Join(t.TempDir(), "data")
		o := node.RestoreOptions{
			From: place, Data: data, Backup: name, Logger: slog.New(slog.DiscardHandler),
			Progress: func(int64, int64) {},
		}
		if _, err := node.Restore(context.Background(), o); err != nil {
			t.Fatal(err)
		}
		return open(data)
	}
	n := open(t.TempDir())
	load(n, 1)
	first := save(n)
	load(n, 2)
	second := save(n)
	load(n, 3)
	epoch := n.Catalog().Snapshot().Epoch()
	end(n)

	n = back(first)
	if got := rows(t, n); got != "1" || n.Catalog().Snapshot().Epoch() <= epoch {
		t.Errorf("the first backup holds %s, epoch %d after %d", got, n.Catalog().Snapshot().Epoch(), epoch)
	}
	load(n, 4) // the mirror accepts writes after a restore
	end(n)
	n = back("")
	if got := rows(t, n); got != "4" {
		t.Errorf("the newest state holds %s", got)
	}
	end(n)
	n = back(second)
	if got := rows(t, n); got != "2" {
		t.Errorf("the second backup holds %s", got)
	}
	end(n)
}

// rows returns the table's only column.
func rows(t *testing.T, n *node.Node) string {
	t.Helper()
	res, err := n.Engine().Query(t.Context(), &planner.Request{SQL: "SELECT a FROM t"})
	if err != nil {
		t.Fatal(err)
	}
	defer res.Close()

	var all []string
	for {
		b, err := res.Next(t.Context())
		if err != nil && err != io.EOF {
			t.Fatal(err)
		}
		if b == nil {
			return strings.Join(all, ",")
		}
		b = b.Compact()
		for i := range b.Len {
			all = append(all, b.Cols[0].Value(i).String())
		}
	}
}
