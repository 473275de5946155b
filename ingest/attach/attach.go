package attach

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Request asks to create a table over existing Parquet files.
type Request struct {
	Table    string
	Location string   // file or s3 URL of a file or directory
	Format   string   // parquet (the default)
	Exclude  []string // columns to omit, such as unreadable ones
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
	if req.Format != "" && !strings.EqualFold(req.Format, schema.FormatParquet) {
		return nil, errs.New(errs.Invalid, "bad-format", "files of format %q cannot be attached", req.Format).
			WithHint("only Parquet can be attached; load other formats instead")
	}

	started := time.Now()
	files, err := surveyor.Discover(ctx, req.Location, func(string) error { return nil })
	if err != nil {
		return nil, err
	}
	a := attachment{catalog: cat, req: req, files: files, started: started}
	return a.run(ctx)
}

// attachment is the state of one call to Attach.
type attachment struct {
	catalog Catalog
	req     *Request
	files   []storage.DiscoveredFile
	started time.Time
	keys    []string // Hive-style directory keys that become columns
	out     Result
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
		Attached: schema.Attachment{Location: a.req.Location, Format: schema.FormatParquet},
	}
	if exists {
		t.NextColumn = old.NextColumn
	}

	columns, err := a.columns()
	if err != nil {
		return nil, err
	}

	pathColumns, err := a.pathColumns(columns)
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

// columns returns the first file's columns, after checking that all files have the same ones.
func (a *attachment) columns() ([]schema.Column, error) {
	var columns []schema.Column
	for i := range a.files {
		own, err := a.columnsOf(&a.files[i])
		if err != nil {
			return nil, err
		}
		if i == 0 {
			columns = own
		} else if err := a.sameColumns(columns, own, &a.files[i]); err != nil {
			return nil, err
		}
	}

	if len(columns) == 0 {
		return nil, errs.New(errs.Meaning, "no-columns", "%s has no columns left to attach", a.files[0].Location)
	}
	return columns, nil
}

func (a *attachment) excluded(name string) bool {
	return slices.ContainsFunc(a.req.Exclude, func(x string) bool { return strings.EqualFold(x, name) })
}

// columnsOf lists the columns of one file that are not excluded.
func (a *attachment) columnsOf(f *storage.DiscoveredFile) (own []schema.Column, err error) {
	for _, r := range f.Unsupported {
		if !a.excluded(r.Name) {
			return nil, errs.New(errs.Meaning, "unsupported-column", "file %s: column %q cannot be attached: %s",
				f.Location, r.Name, r.Reason).
				WithHint("leave it out by naming it in exclude")
		}
	}

	for _, c := range f.Columns {
		if a.excluded(c.Name) || dialect.IsVirtual(c.Name) {
			continue
		}
		if k := slices.IndexFunc(own, func(o schema.Column) bool { return strings.EqualFold(o.Name, c.Name) }); k >= 0 {
			return nil, errs.New(errs.Meaning, "duplicate-column",
				"file %s has the columns %q and %q, which differ only in case: names are case-insensitive here",
				f.Location, own[k].Name, c.Name)
		}
		own = append(own, c)
	}
	return own, nil
}

// sameColumns compares a file with the first one.
func (a *attachment) sameColumns(want, own []schema.Column, f *storage.DiscoveredFile) error {
	differ := func(format string, args ...any) error {
		return errs.New(errs.Meaning, "schema-mismatch", "file %s is unlike %s: %s",
			f.Location, a.files[0].Location, fmt.Sprintf(format, args...)).
			WithHint("all files of a table must have the same columns; attach the others as a table of their own, or " +
				"exclude the column")
	}
	if slices.Equal(want, own) {
		return nil
	}

	for _, c := range want {
		i := slices.IndexFunc(own, func(o schema.Column) bool { return strings.EqualFold(o.Name, c.Name) })
		if i < 0 {
			return differ("it has no column %q", c.Name)
		}
		if own[i].Type != c.Type {
			return differ("column %q is %s, not %s", c.Name, own[i].Type, c.Type)
		}
	}

	for _, c := range own {
		if !slices.ContainsFunc(want, func(w schema.Column) bool { return strings.EqualFold(w.Name, c.Name) }) {
			return differ("it has a column %q more", c.Name)
		}
	}
	return nil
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
		values, err := a.partition(f, def)
		if err != nil {
			return nil, err
		}

		seg := schema.Segment{
			ID:        schema.NewID(),
			Table:     def.ID,
			Delivery:  d.ID,
			Partition: values,
			Rows:      f.Rows,
			Bytes:     f.Bytes,
			SHA256:    f.Footer,
			Location:  f.Location,
		}
		for k, c := range f.Columns {
			if j := def.Column(c.Name); j >= 0 {
				bytes[def.Columns[j].ID] += f.ColumnBytes[k]
			}
		}

		for _, b := range f.Bounds {
			if j := def.Column(f.Columns[b.Column].Name); j >= 0 {
				b.Column = def.Columns[j].ID
				seg.Bounds = append(seg.Bounds, b)
			}
		}

		cmd.Segments = append(cmd.Segments, seg)
		d.Accepted, d.BytesIn = d.Accepted+f.Rows, d.BytesIn+f.Bytes
		sum.Write(binary.LittleEndian.AppendUint64(append([]byte(f.Location), 0), uint64(f.Bytes)))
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
