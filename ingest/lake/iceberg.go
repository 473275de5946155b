package lake

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/iceberg"
)

const icebergDir = "metadata/"

func isIcebergMetadata(name string) bool {
	return strings.HasSuffix(strings.TrimSuffix(name, ".gz"), ".metadata.json")
}

// readIceberg reads the metadata file with the highest version. Only the table's catalog could choose between two of
// them, or between two tables that share the directory because one was dropped and created again.
func (t *table) readIceberg(ctx context.Context) (*Snapshot, error) {
	versions, newest := map[int64][]string{}, int64(0)
	err := t.detector.list(ctx, path.Join(t.root.Path, icebergDir), func(name string) bool {
		if v, ok := iceberg.MetadataVersion(name); ok && !strings.Contains(name, "/") {
			versions[v], newest = append(versions[v], t.child(icebergDir+name)), max(newest, v)
		}
		return true
	})
	if err != nil {
		return nil, err
	}
	if len(versions[newest]) != 1 {
		return nil, t.ambiguous(fmt.Sprintf("%d metadata files of the newest version", len(versions[newest])))
	}

	// A new table starts counting again, so it appears among the lowest versions.
	oldest := slices.Min(slices.Collect(maps.Keys(versions)))
	tables := map[string]bool{}
	var m *iceberg.Metadata
	for _, location := range slices.Concat(versions[oldest], versions[newest]) {
		if m, err = t.readIcebergMetadata(ctx, location); err != nil {
			return nil, err
		}
		tables[m.TableUUID] = true
	}
	if delete(tables, ""); len(tables) > 1 {
		return nil, t.ambiguous("the metadata of several tables")
	}
	return icebergTable{t, m}.snapshot(ctx)
}

func (t *table) ambiguous(what string) error {
	return errs.New(errs.Meaning, "lake-ambiguous", "the Iceberg directory %s has %s", &t.root, what).
		WithHint("attach the *.metadata.json file that the table's catalog gives as metadata_location")
}

func (t *table) readIcebergAt(ctx context.Context, location string) (*Snapshot, error) {
	m, err := t.readIcebergMetadata(ctx, location)
	if err != nil {
		return nil, err
	}
	return icebergTable{t, m}.snapshot(ctx)
}

func (t *table) readIcebergMetadata(ctx context.Context, location string) (*iceberg.Metadata, error) {
	data, err := t.readFile(ctx, location)
	if err != nil {
		return nil, err
	}

	m, err := iceberg.ReadMetadata(bytes.NewReader(data))
	if errs.Is(err, errs.Corrupt) {
		return nil, t.damaged("%s: %v", location, err)
	}
	return m, err
}

// icebergTable is one version of an Iceberg table.
type icebergTable struct {
	*table
	metadata *iceberg.Metadata
}

func (t icebergTable) snapshot(ctx context.Context) (*Snapshot, error) {
	columns, err := t.columns()
	if err != nil {
		return nil, err
	}

	out, current := &Snapshot{Format: Iceberg, Columns: columns}, t.metadata.CurrentSnapshot()
	if current == nil {
		return out, nil
	}

	open := func(name string) (io.ReadCloser, error) {
		location, err := t.locate(name)
		if err != nil {
			return nil, err
		}
		data, err := t.readFile(ctx, location)
		return io.NopCloser(bytes.NewReader(data)), cmp.Or(err, ctx.Err())
	}
	err = current.Files(open, func(e iceberg.Entry) error {
		f, err := t.dataFile(e)
		out.Files = append(out.Files, f)
		return cmp.Or(err, t.checkFileCount(len(out.Files)))
	})
	if errs.Is(err, errs.Corrupt) {
		return nil, t.damaged("%v", err)
	}
	return out, err
}

func (t icebergTable) dataFile(e iceberg.Entry) (File, error) {
	const compact = "compact it (OPTIMIZE, or rewrite_data_files with rewrite-all and remove-dangling-deletes)"
	switch f := e.File; {
	case f.Content == iceberg.EqualityDeletes:
		return File{}, t.unsupported("equality deletes (in "+f.Path+")", compact)
	case f.Content != iceberg.Data:
		return File{}, t.unsupported("position deletes (in "+f.Path+")", compact)
	case !strings.EqualFold(f.Format, "parquet"):
		return File{}, t.unsupported("the "+f.Format+" file "+f.Path, "rewrite it with write.format.default=parquet")
	}

	location, err := t.locate(e.File.Path)
	return File{Location: location, Bytes: e.File.Bytes, Implied: t.identityFields(e)}, err
}

// identityFields lists the columns for which an entry's partition tuple has a value.
func (t icebergTable) identityFields(e iceberg.Entry) (ids []int32) {
	for _, spec := range t.metadata.PartitionSpecs {
		for _, f := range spec.Fields {
			if spec.ID == e.SpecID && f.Transform == "identity" {
				ids = append(ids, int32(f.SourceID))
			}
		}
	}
	return ids
}

// locate resolves a path from the metadata. Those are absolute, so in a table that was copied or is mounted elsewhere,
// paths within its original directory stand for the same paths within this one.
func (t icebergTable) locate(name string) (string, error) {
	if rel, ok := strings.CutPrefix(name, strings.TrimSuffix(t.metadata.Location, "/")+"/"); ok {
		return t.child(rel), nil
	}
	return t.resolve(name)
}

func (t icebergTable) columns() (columns []Column, err error) {
	var mapping []struct {
		ID    int32    `json:"field-id"`
		Names []string `json:"names"`
	}
	if err := json.Unmarshal([]byte(cmp.Or(t.metadata.Properties[iceberg.NameMapping], "[]")), &mapping); err != nil {
		return nil, t.damaged("%s: %v", iceberg.NameMapping, err)
	}

	names := map[int32][]string{}
	for _, m := range mapping {
		names[m.ID] = m.Names
	}

	for _, f := range t.metadata.CurrentSchema().Fields {
		c := Column{Name: f.Name, FieldID: int32(f.ID), StoredNames: names[int32(f.ID)]}
		c.setType(string(f.Type))
		columns = append(columns, c)
	}
	return columns, nil
}
