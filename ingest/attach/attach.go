package attach

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/ingest/lake"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Request asks to create a table over existing Parquet files.
type Request struct {
	Table    string
	Location string // file or s3 URL of a file or directory
	Format   string // delta or iceberg to insist on one; empty or parquet to detect it
	Options  schema.AttachOptions
	If       *catalog.Condition // on the table's definition; may be nil

	refreshes *schema.Table // the version that the fields above come from, if any
}

// RefreshOf returns the request that attaches a table's files again, with the options that it has.
func RefreshOf(t *schema.Table) *Request {
	options, recorded := t.AttachOptions()
	if !recorded { // nobody knows what was excluded, and it must not come back
		for _, c := range t.Columns {
			options.Columns = append(options.Columns, c.Name)
		}
	}
	return &Request{
		Table: t.Name, Location: t.Attached.Location, Format: t.Attached.Format, Options: options, refreshes: t,
	}
}

// Result describes an attached table.
type Result struct {
	Table        *schema.Table
	Files        int
	Rows         int64
	CatalogIndex uint64
	Created      bool // the table is new
	Unchanged    bool // the same files were already attached, in the same way
	LeftOut      []storage.LeftOut
	Warnings     []Warning
}

// Surveyor reads the metadata of external files; *storage.Store implements it.
type Surveyor interface {
	lake.Source
	ReadFooters(ctx context.Context, files []storage.DiscoveredFile) error
	Discover(ctx context.Context, location string, check func(string) error) (*storage.Discovery, error)
}

// Catalog is the replicated catalog; *consensus.Log implements it.
type Catalog interface {
	Snapshot() *catalog.Snapshot
	Propose(ctx context.Context, c catalog.Command) (catalog.Result, error)
}

// Attach creates a table over external files, or replaces the file list of an attached table. The files are neither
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
	choices, err := newChoices(req.Options)
	if err != nil {
		return nil, err
	}

	a := attachment{survey: survey{choices: choices}, catalog: req.If.On(cat), req: req, started: time.Now()}
	if err := a.findTable(); err != nil {
		return nil, err
	}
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
	survey
	catalog Catalog
	req     *Request
	old     *schema.Table // nil if the table is new
	format  string
	version string // of a Delta Lake or Iceberg table
	layout  layout
	started time.Time
	out     Result
}

// findTable comes before the files are listed, so that a slow attachment cannot undo a later one.
func (a *attachment) findTable() error {
	snap := a.catalog.Snapshot()
	if a.old = a.req.refreshes; a.old == nil {
		a.old, _ = snap.Table(a.req.Table)
	}
	if a.old != nil && !a.old.IsAttached() {
		return errs.New(errs.Conflict, "table-exists", "table %q already exists and contains loaded data", a.old.Name).
			WithHint("attach the files under another name, or drop the table first")
	}
	return nil
}

// discover finds the format, the files and their layout.
func (a *attachment) discover(ctx context.Context, surveyor Surveyor) error {
	snapshot, err := lake.Read(ctx, surveyor, a.req.Location)
	if err != nil {
		return err
	}
	if snapshot == nil {
		return a.discoverPlain(ctx, surveyor)
	}

	a.format, a.version = snapshot.Format, snapshot.Version
	if a.layout, err = newLakeLayout(snapshot, &a.survey); err != nil {
		return err
	}
	for _, f := range snapshot.Files {
		a.files = append(a.files, storage.DiscoveredFile{Location: f.Location})
	}
	return surveyor.ReadFooters(ctx, a.files)
}

func (a *attachment) discoverPlain(ctx context.Context, surveyor Surveyor) error {
	found, err := surveyor.Discover(ctx, a.req.Location, lake.CheckPath)
	if err != nil {
		return err
	}
	if len(found.Files) == 0 {
		return errNoFiles(a.req.Location, found.LeftOut)
	}
	for _, link := range found.Links {
		if _, err := lake.Read(ctx, surveyor, link); err != nil { // it may lead into a table
			return err
		}
	}

	a.files, a.out.LeftOut = found.Files, found.LeftOut
	a.format, a.layout = schema.FormatParquet, &plainLayout{survey: &a.survey}
	return nil
}

func (a *attachment) run(ctx context.Context) (*Result, error) {
	def, err := a.define()
	if err != nil {
		return nil, err
	}

	cmd, err := a.command(def)
	if err != nil {
		return nil, err
	}
	if a.old != nil && sameDefinition(a.old, def) {
		cmd.Table, def = nil, a.old
	}

	res, err := a.catalog.Propose(ctx, cmd)
	if err != nil {
		return nil, fmt.Errorf("attach %s: %w", a.req.Location, err)
	}

	a.out.Table, a.out.CatalogIndex = cmp.Or(res.Table, def), res.Index
	a.out.Created, a.out.Unchanged = a.old == nil, res.Duplicate
	a.out.Warnings = append(warnOfLeftOut(a.out.LeftOut), a.concerns.warnings()...)
	return &a.out, nil
}

// sameDefinition reports whether two definitions differ at most in their version.
func sameDefinition(old, def *schema.Table) bool {
	return old.Attached == def.Attached && old.Traits == def.Traits && slices.Equal(old.Columns, def.Columns) &&
		slices.Equal(old.PartitionBy, def.PartitionBy)
}

// define derives the table definition from the files. A column whose name and type are unchanged keeps its ID.
func (a *attachment) define() (*schema.Table, error) {
	columns, err := a.layout.tableColumns()
	if err == nil && a.req.refreshes == nil { // a column that is gone must not stop refreshes
		err = a.choices.checkTargets(columns)
	}
	if err != nil {
		return nil, err
	}

	old := cmp.Or(a.old, &schema.Table{})
	t := &schema.Table{
		Name: a.req.Table, Codec: schema.CodecNone, NextColumn: max(old.NextColumn, 1), Traits: old.Traits,
		Attached: schema.Attachment{Location: a.req.Location, Format: a.format},
	}
	options, _ := json.Marshal(a.req.Options) // texts cannot fail
	t.Held = schema.Held{Version: a.version, Since: time.Now().UnixMicro(), Options: string(options)}

	for _, c := range columns {
		if c.Type.IsText() && names(a.choices.Hex, c.Name) {
			c.Type = schema.TypeVarchar
		}
		if i := old.Column(c.Name); i >= 0 && old.Columns[i].Type == c.Type {
			c.ID = old.Columns[i].ID
		} else {
			c.ID = t.NextColumn
			t.NextColumn++
		}

		t.Columns = append(t.Columns, c.Column)
		if c.partition {
			t.PartitionBy = append(t.PartitionBy, schema.Transform{Kind: schema.Identity, Column: c.ID})
		}
	}

	if err := a.checkNoNewColumn(t); err != nil {
		return nil, err
	}
	a.reviewColumns(columns, t)
	return a.catalog.Snapshot().Define(t, old.Version)
}

func (a *attachment) reviewColumns(columns []column, def *schema.Table) {
	for _, c := range columns {
		if c.Name != c.stored {
			a.concerns.add(renamed, c.Name)
		}
	}
	for _, name := range a.choices.unmet() {
		a.concerns.add(notMet, name)
	}
	if a.old != nil {
		a.concerns.compare(a.old, def)
	}
	if t := a.req.refreshes; t != nil && t.Held.Options == "" {
		a.concerns.add(pinned, t.Name)
	}
}

// checkNoNewColumn keeps whoever writes the files from adding a column that no mask is on.
func (a *attachment) checkNoNewColumn(def *schema.Table) error {
	old := a.req.refreshes
	if old == nil {
		return nil
	}
	at := slices.IndexFunc(def.Columns, func(c schema.Column) bool { return old.Column(c.Name) < 0 })
	if at < 0 || !new(access.Cache).Policy(a.catalog.Snapshot()).HasRulesOn(old) {
		return nil
	}
	return errs.New(errs.Conflict, "unknown-column", "the files have a new column %q, which the masks and row "+
		"policies of table %q were not written for", def.Columns[at].Name, old.Name).
		WithHint("attach the table again, with that column or with --exclude")
}

// command builds the catalog command that attaches the files. It completes def.Held.
func (a *attachment) command(def *schema.Table) (*catalog.CommitDelivery, error) {
	cmd := &catalog.CommitDelivery{
		Delivery:  catalog.Delivery{ID: schema.NewID(), Table: def.ID, Named: true, LoadedAt: time.Now().UnixMicro()},
		Replace:   true,
		Force:     true,
		StartedAt: a.catalog.Snapshot().StartTime(time.Now(), time.Since(a.started)),
		Table:     def,
	}
	if a.old != nil {
		cmd.Delivery.Table, cmd.Expect = a.old.ID, a.old.Version
	}

	d, bytes := &cmd.Delivery, map[uint32]int64{}
	for i := range a.files {
		f := &a.files[i]
		bound, err := a.layout.bindFile(i, f, def)
		if err != nil {
			return nil, err
		}

		reading := a.reading(f, bound, def)
		cmd.Segments = append(cmd.Segments, schema.Segment{
			ID:        schema.NewID(),
			Table:     def.ID,
			Delivery:  d.ID,
			Partition: bound.partition,
			Rows:      f.Rows,
			Bytes:     f.Bytes,
			SHA256:    f.Footer,
			Bounds:    a.bounds(f, bound, def),
			Location:  reading.Locate(bound.location(f, def)),
		})
		for k, j := range bound.columns {
			if j >= 0 {
				bytes[def.Columns[j].ID] += f.ColumnBytes[k]
			}
		}
		d.Accepted, d.BytesIn = d.Accepted+f.Rows, d.BytesIn+f.Bytes
	}

	for _, c := range def.Columns {
		if n, ok := bytes[c.ID]; ok {
			d.ColumnBytes = append(d.ColumnBytes, catalog.ColumnBytes{Column: c.ID, Bytes: n})
		}
	}
	if a.version == "" {
		def.Held.Version = plainVersion(a.files)
	}

	d.SHA256, d.RecordsIn = digest(cmd.Segments, def), d.Accepted
	a.out.Files, a.out.Rows = len(a.files), d.Accepted
	return cmd, nil
}

// digest identifies all that an attachment records except its time, so that the catalog ignores a repetition.
func digest(segments []schema.Segment, def *schema.Table) (out schema.Digest) {
	sum := sha256.New()
	for i := range segments {
		seg := &segments[i]
		sum.Write(binary.LittleEndian.AppendUint64(append([]byte(seg.Location), 0), uint64(seg.Bytes)))
		sum.Write(seg.SHA256[:])
	}
	for _, c := range def.Columns {
		sum.Write([]byte(c.Name + "\x00" + c.Type.String() + "\x00"))
	}
	sum.Write([]byte(def.Held.Version + def.Held.Options))
	sum.Sum(out[:0])
	return out
}

// plainVersion stands in for the version of files that no table format numbers.
func plainVersion(files []storage.DiscoveredFile) string {
	sum := sha256.New()
	for i := range files {
		sum.Write(append([]byte(files[i].Location), files[i].Footer[:]...))
	}
	return hex.EncodeToString(sum.Sum(nil)[:6])
}
