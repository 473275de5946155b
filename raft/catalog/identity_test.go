package catalog_test

import (
	"bytes"
	"testing"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

func TestIdentity(t *testing.T) {
	m := catalog.New()
	if got, mirror := m.Snapshot().Identity(); !got.IsZero() || mirror != "" {
		t.Fatalf("a new catalog is %s, mirrored to %q", got, mirror)
	}

	apply(t, m, &catalog.SetIdentity{Catalog: id(1), Mirror: "s3://a/b"})
	index := m.Snapshot().Index()
	apply(t, m, &catalog.SetIdentity{Catalog: id(1), Mirror: "s3://a/b"})
	if m.Snapshot().Index() != index {
		t.Error("the same identity again changed something")
	}
	if _, err := m.Apply(catalog.Encode(&catalog.SetIdentity{Catalog: id(2)})); !errs.Is(err, errs.Conflict) {
		t.Errorf("another identity: %v", err)
	}

	var saved bytes.Buffer
	if err := m.Save(&saved); err != nil {
		t.Fatal(err)
	}

	restored := catalog.New()
	if err := restored.Load(&saved); err != nil {
		t.Fatal(err)
	}

	apply(t, restored, &catalog.SetIdentity{Catalog: id(1)})
	if got, mirror := restored.Snapshot().Identity(); got != id(1) || mirror != "" {
		t.Errorf("%s, mirrored to %q", got, mirror)
	}
	if got, mirror := m.Snapshot().Identity(); got != id(1) || mirror != "s3://a/b" {
		t.Errorf("%s, mirrored to %q", got, mirror)
	}
}
