package attach

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/ingest/lake"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Request asks to create a table over existing Parquet files.
type Request struct {
	Table    string
	Location string   // file or s3 URL of a file or directory
	Format   string   // delta or iceberg to insist on one; empty or parquet to detect it
	Exclude  []string // columns to omit, such as unreadable ones
	Columns  []string // if set, all other columns are omitted
}

func (r *Request) excluded(name string) bool {
	isName := func(x string) bool { return strings.EqualFold(x, name) }
	return slices.ContainsFunc(r.Exclude, isName) || len(r.Columns) > 0 && !slices.ContainsFunc(r.Columns, isName)
}

// Result describes an attached table.
type Result struct {
	Table        *schema.Table
	Files        int
	Rows, Bytes  int64
	CatalogIndex uint64
	Created      bool // the table is new
	Unchanged    bool // the same files were already attached
	Excluded     []string
}

// Surveyor reads the metadata of external files; *storage.Store implements it.
type Surveyor interface {
	lake.Source
	ReadFooters(ctx context.Context, files []storage.DiscoveredFile) error
	Discover(ctx context.Context, location string, check func(string) error) ([]storage.DiscoveredFile, error)
}

// Catalog is the replicated catalog; *consensus.Log implements it.
type Catalog interface {
	Snapshot() *catalog.Snapshot
	Propose(ctx context.Context, c catalog.Command) (catalog.Result, error)
}

// Attach creates a table over external files, or refreshes the file list of an attached table. The files are neither
// copied nor changed. One catalog command records their locations, sizes and footer hashes.
func Attach(ctx context.Context, cat Catalog, surveyor Surveyor, req *Request) (*Result, error) {
	if err := schema.ValidateName("table", req.Table); err != nil {
		return nil, err
	}

	format := cmp.Or(strings.ToLower(req.Format), schema.FormatParquet)
	if !slices.Contains([]string{schema.FormatParquet, lake.Delta, lake.Iceberg}, format) {
		return nil, errs.New(errs.Invalid, "bad-format", "files of format %q cannot be attached", req.Format).
			WithHint("only Parquet, Delta Lake and Iceberg can be attached; export or load other formats instead")
	}

	a := attachment{catalog: cat, req: req, started: time.Now()}
	if err := a.discover(ctx, surveyor); err != nil {
		return nil, err
	}
	if format != schema.FormatParquet && format != a.format {
		return nil, errs.New(errs.Meaning, "bad-format", "%s has the format %s, not %s", req.Location, a.format, format)
	}
	return a.run(ctx)
}

// attachment is the state of one call to Attach.
type attachment struct {
	catalog Catalog
	req     *Request
	format  string
	layout  layout
	files   []storage.DiscoveredFile
	started time.Time
	out     Result
}

// layout says how files form a table.
type layout interface {
	// tableColumns returns the columns in table order: those stored in files, then those with one value per file.
	tableColumns() (stored, partitions []schema.Column, err error)
	// bindFile relates the i-th file to the table.
	bindFile(i int, f *storage.DiscoveredFile, def *schema.Table) (binding, error)
}

// binding relates one file to its table.
type binding struct {
	columns   []int // for each column of the file, its index in the table or -1
	partition []schema.Value
}

// location returns the file's Segment.Location, with a column map unless matching by name gives the same result.
func (b binding) location(f *storage.DiscoveredFile, def *schema.Table) string {
	ids, byName := make([]uint32, len(f.Columns)), true
	for k, j := range b.columns {
		c := f.Columns[k]
		byName = byName && j == def.Column(c.Name) && (j < 0 || def.Columns[j].Type == c.Type)
		if j >= 0 {
			ids[k] = def.Columns[j].ID
		}
	}

	if byName {
		return f.Location
	}
	return schema.MappedLocation(f.Location, ids)
}

// discover finds the format, the files and their layout.
func (a *attachment) discover(ctx context.Context, surveyor Surveyor) error {
	snapshot, err := lake.Read(ctx, surveyor, a.req.Location)
	if err != nil {
		return err
	}
	if snapshot == nil {
		a.files, err = surveyor.Discover(ctx, a.req.Location, lake.CheckPath)
		a.format, a.layout = schema.FormatParquet, &plainLayout{req: a.req, files: a.files}
		return err
	}

	a.format = snapshot.Format
	if a.layout, err = newLakeLayout(snapshot, a.req.excluded); err != nil {
		return err
	}
	for _, f := range snapshot.Files {
		a.files = append(a.files, storage.DiscoveredFile{Location: f.Location})
	}
	return surveyor.ReadFooters(ctx, a.files)
}

func (a *attachment) run(ctx context.Context) (*Result, error) {
	snap := a.catalog.Snapshot()
	old, exists := snap.Table(a.req.Table)
	if exists && !old.IsAttached() {
		return nil,
			errs.New(errs.Conflict, "table-exists", "table %q already exists and contains loaded data", old.Name).
				WithHint("attach the files under another name, or drop the table first")
	}

	def, err := a.define(snap, old, exists)
	if err != nil {
		return nil, err
	}

	cmd, err := a.command(def)
	if err != nil {
		return nil, err
	}
	if exists {
		cmd.Expect = old.Version
	}
	if exists && sameDefinition(old, def) {
		cmd.Table, def = nil, old
	}

	res, err := a.catalog.Propose(ctx, cmd)
	if err != nil {
		return nil, fmt.Errorf("attach %s: %w", a.req.Location, err)
	}

	a.out.Table, a.out.CatalogIndex, a.out.Created, a.out.Unchanged = def, res.Index, !exists, res.Duplicate
	if res.Table != nil {
		a.out.Table = res.Table
	}
	return &a.out, nil
}

// sameDefinition reports whether two definitions differ at most in their version.
func sameDefinition(old, def *schema.Table) bool {
	return old.Attached == def.Attached && slices.Equal(old.Columns, def.Columns) &&
		slices.Equal(old.PartitionBy, def.PartitionBy)
}

// define derives the table definition from the files. A column whose name and type are unchanged keeps its ID.
func (a *attachment) define(snap *catalog.Snapshot, old *schema.Table, exists bool) (*schema.Table, error) {
	t := &schema.Table{
		Name:     a.req.Table,
		Codec:    schema.CodecNone,
		Attached: schema.Attachment{Location: a.req.Location, Format: a.format},
	}
	if exists {
		t.NextColumn, t.Traits = old.NextColumn, old.Traits
	}

	columns, pathColumns, err := a.layout.tableColumns()
	if err != nil {
		return nil, err
	}

	for _, c := range append(columns, pathColumns...) {
		if exists {
			if i := old.Column(c.Name); i >= 0 && old.Columns[i].Type == c.Type {
				c.ID = old.Columns[i].ID
			}
		}
		if c.ID == 0 {
			t.NextColumn = max(t.NextColumn, 1)
			c.ID = t.NextColumn
			t.NextColumn++
		}
		t.Columns = append(t.Columns, c)
	}

	for _, c := range t.Columns[len(columns):] {
		t.PartitionBy = append(t.PartitionBy, schema.Transform{Kind: schema.Identity, Column: c.ID})
	}

	expect := uint32(0)
	if exists {
		expect = old.Version
	}
	return snap.Define(t, expect)
}

// command builds the catalog command that attaches the files.
func (a *attachment) command(def *schema.Table) (*catalog.CommitDelivery, error) {
	d := catalog.Delivery{ID: schema.NewID(), Table: def.ID, Named: true, LoadedAt: time.Now().UnixMicro()}
	cmd := &catalog.CommitDelivery{
		Replace:   true,
		Force:     true,
		StartedAt: a.catalog.Snapshot().StartTime(time.Now(), time.Since(a.started)),
		Table:     def,
	}
	bytes := map[uint32]int64{}
	sum := sha256.New()
	for i := range a.files {
		f := &a.files[i]
		bound, err := a.layout.bindFile(i, f, def)
		if err != nil {
			return nil, err
		}

		seg := schema.Segment{
			ID:        schema.NewID(),
			Table:     def.ID,
			Delivery:  d.ID,
			Partition: bound.partition,
			Rows:      f.Rows,
			Bytes:     f.Bytes,
			SHA256:    f.Footer,
			Location:  bound.location(f, def),
		}
		for k, j := range bound.columns {
			if j >= 0 {
				bytes[def.Columns[j].ID] += f.ColumnBytes[k]
			}
		}

		for _, b := range f.Bounds {
			if j := bound.columns[b.Column]; j >= 0 && def.Columns[j].Type == f.Columns[b.Column].Type {
				b.Column = def.Columns[j].ID
				seg.Bounds = append(seg.Bounds, b)
			}
		}

		cmd.Segments = append(cmd.Segments, seg)
		d.Accepted, d.BytesIn = d.Accepted+f.Rows, d.BytesIn+f.Bytes
		sum.Write(binary.LittleEndian.AppendUint64(append([]byte(seg.Location), 0), uint64(f.Bytes)))
		sum.Write(f.Footer[:])
	}

	for _, c := range def.Columns {
		sum.Write([]byte(c.Name + "\x00" + c.Type.String() + "\x00"))
		if n, ok := bytes[c.ID]; ok {
			d.ColumnBytes = append(d.ColumnBytes, catalog.ColumnBytes{Column: c.ID, Bytes: n})
		}
	}

	sum.Sum(d.SHA256[:0])
	d.RecordsIn = d.Accepted
	cmd.Delivery = d
	a.out.Files, a.out.Rows, a.out.Bytes, a.out.Excluded = len(a.files), d.Accepted, d.BytesIn, a.req.Exclude
	return cmd, nil
}
