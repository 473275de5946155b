package backup_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/assaydb/assay/node/backup"
	"github.com/assaydb/assay/storage/errs"
)

// withManifest makes a backup and replaces its manifest, or for "" deletes it.
func (n *node) withManifest(text string) backup.Backup {
	n.t.Helper()
	time.Sleep(time.Second)
	ctx := n.t.Context()
	b, err := backup.New(backup.Config{Objects: n.objects, Catalog: n.log}).Create(ctx)
	key := "backups/" + b.Name + "/backup.json"
	if err = errors.Join(err, n.objects.Delete(ctx, key)); err == nil && text != "" {
		err = n.objects.Put(ctx, key, strings.NewReader(text))
	}
	if err != nil {
		n.t.Fatal(err)
	}
	return b
}

func (n *node) wantFiles(name string, want int) {
	n.t.Helper()
	if files, err := n.objects.List(n.t.Context(), "backups/"+name+"/", ""); err != nil || len(files.Items) != want {
		n.t.Errorf("%s has %v, want %d files: %v", name, files.Items, want, err)
	}
}

func TestScheduleRemovesOnlyUnfinishedBackups(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNode(t, backup.Config{Every: 24 * time.Hour})
		whole, err := n.backups.Create(t.Context())
		unfinished, newer := n.withManifest(""), n.withManifest(`{"format":99}`)
		saved := unfinished.Name + "-copy"
		err = errors.Join(err, n.objects.Put(t.Context(), backup.SnapshotKey(saved), strings.NewReader("by hand")))
		if err != nil {
			t.Fatal(err)
		}
		go n.backups.Run(t.Context())

		time.Sleep(23 * time.Hour)
		n.wantFiles(unfinished.Name, 2)
		time.Sleep(2 * time.Hour)
		n.wantFiles(unfinished.Name, 0)
		n.wantFiles(whole.Name, 3)
		n.wantFiles(newer.Name, 3)
		n.wantFiles(saved, 1)
	})
}

func TestRemnantsAreReportedUntilRemoved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var foreign error
		n := newNode(t, backup.Config{Claim: func(context.Context) error { return foreign }})
		unfinished, damaged := n.withManifest(""), n.withManifest("{")

		all, left, err := n.backups.Sweep(t.Context())
		if err != nil || len(all) != 0 || len(left) != 2 || left[0].Name != damaged.Name || !left[0].Expiry.IsZero() ||
			left[1].CatalogIndex != unfinished.CatalogIndex || left[1].Expiry.Sub(unfinished.Made) != 24*time.Hour {
			t.Fatalf("%+v, %+v, %v", all, left, err)
		}
		if err := n.backups.Discard(t.Context(), unfinished.Name); !errs.Is(err, errs.NotFound) {
			t.Errorf("discarding a backup that may be under way: %v", err)
		}
		if err := n.backups.Discard(t.Context(), damaged.Name); err != nil {
			t.Error(err)
		}
		n.wantFiles(damaged.Name, 0)

		time.Sleep(25 * time.Hour)
		foreign = errors.New("the mirror belongs to another cluster")
		if _, _, err := n.backups.Sweep(t.Context()); !errors.Is(err, foreign) {
			t.Errorf("sweeping another cluster's mirror: %v", err)
		}
		n.wantFiles(unfinished.Name, 2)

		foreign = nil
		if _, left, err := n.backups.Sweep(t.Context()); err != nil || len(left) != 0 {
			t.Errorf("%+v, %v", left, err)
		}
		n.wantFiles(unfinished.Name, 0)
	})
}
