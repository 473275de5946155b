package ingest

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/jsonscan"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// RememberedKind is the kind of catalog document that stores a source's Remembered columns, under the source's name.
// A node of an earlier release ignores it, and asks for the columns again as it always did.
const RememberedKind = catalog.RememberedKind

const (
	rememberedVersion = 1
	// maxRemembered bounds the headers per table and source. The oldest is forgotten first.
	maxRemembered = 8
	// maxRememberedBytes bounds their document, which every node keeps in memory.
	maxRememberedBytes = 64 << 10
)

// Remembered is the columns= that a sender confirmed for files with one header. Unlike a Mapping it needs no right to
// manage the table: it does only what the sender could ask for with every file.
type Remembered struct {
	Header  []string  `json:"header"`
	Columns ColumnMap `json:"columns"`
	By      string    `json:"by,omitempty"`
	At      time.Time `json:"at"`
}

type storedRemembered struct {
	Remembered
	NextColumn uint32 `json:"next_column"` // of the table at that time
}

type rememberedDocument struct {
	Version int                `json:"version"`
	Headers []storedRemembered `json:"headers"` // newest first
}

func decodeRemembered(body string) ([]storedRemembered, error) {
	var doc rememberedDocument
	if err := json.Unmarshal([]byte(body), &doc); err != nil || doc.Version != rememberedVersion {
		return nil, errs.New(errs.Corrupt, "bad-mapping", "remembered columns of version %d cannot be read: %v",
			doc.Version, err)
	}
	return doc.Headers, nil
}

// DecodeRemembered reads a document of RememberedKind.
func DecodeRemembered(body string) (all []Remembered, err error) {
	stored, err := decodeRemembered(body)
	for _, s := range stored {
		all = append(all, s.Remembered)
	}
	return all, err
}

// rememberedOf returns nothing for a damaged document: the sender is then asked again, and the answer replaces it.
func rememberedOf(snap *catalog.Snapshot, t *schema.Table, source string) []storedRemembered {
	d, ok := snap.Document(RememberedKind, t.ID, source)
	if !ok {
		return nil
	}
	all, _ := decodeRemembered(d.Body)
	return all
}

// sameHeader ignores order, case and surrounding spaces, as the matching of columns does.
func sameHeader(a, b []string) bool {
	normalized := func(names []string) (out []string) {
		for _, name := range names {
			out = append(out, strings.ToLower(strings.TrimSpace(name)))
		}
		if sorted := slices.Compact(slices.Sorted(slices.Values(out))); len(sorted) == len(out) {
			return sorted
		}
		return out // only their order tells repeated headings apart
	}
	return len(a) == len(b) && slices.Equal(normalized(a), normalized(b))
}

// within returns the entries that concern a header. The columns= of a batch may cover several.
func (m ColumnMap) within(header []string) ColumnMap {
	header = slices.Concat(header, dialect.NumberedHeadings(header))
	concerned := maps.Clone(m)
	maps.DeleteFunc(concerned, func(from string, _ *string) bool {
		names := func(name string) bool { return dialect.SameName(from, name) }
		return !strings.HasPrefix(from, jsonscan.PathPrefix) && !slices.ContainsFunc(header, names)
	})
	return concerned
}

// fits reports whether the table still has the columns, and has not gained one for a field that is left out.
func (s *storedRemembered) fits(t *schema.Table) bool {
	for from, to := range s.Columns {
		if to != nil && t.Column(*to) < 0 {
			return false
		}
		if i := t.Column(from); i >= 0 && t.Columns[i].ID >= s.NextColumn {
			return false
		}
	}
	return true
}

// rememberedFor returns the columns that the source has confirmed for the file's header, unless the request maps
// some of its fields itself.
func (ld *load) rememberedFor(snap *catalog.Snapshot, file *dialect.File) ColumnMap {
	table, exists := snap.Table(ld.req.Table)
	if !exists || len(ld.req.Options.Columns.within(file.Headings)) > 0 || ld.amended != nil ||
		ld.recalled {
		return nil
	}
	for _, s := range rememberedOf(snap, table, ld.req.Source) {
		if sameHeader(s.Header, file.Headings) && s.fits(table) {
			return s.Columns
		}
	}
	return nil
}

// recall makes the remembered columns those of the request. If it reports true, the file must be opened again.
func (ld *load) recall(snap *catalog.Snapshot, file *dialect.File) bool {
	columns := ld.rememberedFor(snap, file)
	merged := columns.over(ld.input.Rename)
	if len(columns) == 0 || merged.validate() != nil {
		return false
	}

	o := &ld.req.Options
	o.Columns, o.mapping = columns, merged.json()
	ld.input.Rename, ld.options, ld.recalled = merged, o.Digest(), true
	return true
}

// remember stores the columns of a successful load. The load stands whatever happens here.
func (ld *load) remember(ctx context.Context, r *Receipt) {
	req, snap := ld.req, ld.snapshot()
	table, exists := snap.Table(req.Table)
	// The answer to a question about repeated headings is kept like any other.
	isAnswer := req.Source != "" && slices.ContainsFunc(dialect.NumberedHeadings(ld.headings), func(name string) bool {
		return req.Options.Columns[name] != nil
	})
	if !req.Remember && !isAnswer || req.Rehearse || !exists || ld.recalled || ld.amended != nil {
		return
	}
	columns := req.Options.Columns
	if len(ld.headings) > 0 {
		columns = columns.within(ld.headings)
	}
	if len(columns) == 0 {
		return
	}

	const notRemembered = "the columns were not remembered, because "
	for from := range columns {
		if strings.HasPrefix(from, jsonscan.PathPrefix) {
			r.Warn(notRemembered + "paths are needed before the header is known; store them as a mapping")
			return
		}
	}
	if req.Source == "" || len(ld.headings) == 0 {
		r.Warn(notRemembered + "that needs a source, and a file with a header")
		return
	}

	known := rememberedOf(snap, table, req.Source)
	isThis := func(s storedRemembered) bool { return sameHeader(s.Header, ld.headings) }
	i := slices.IndexFunc(known, isThis)
	if i >= 0 && known[i].Columns.json() == columns.json() && known[i].fits(table) {
		return
	}
	now := time.Now().UTC()
	newest := Remembered{ld.headings, columns, ld.sender.Principal().Name, now.Truncate(time.Second)}
	known = slices.Insert(slices.DeleteFunc(known, isThis), 0, storedRemembered{newest, table.NextColumn})

	body, err := json.Marshal(rememberedDocument{rememberedVersion, known[:min(len(known), maxRemembered)]})
	if len(body) > maxRememberedBytes {
		r.Warn(notRemembered + "the header is too long; store them as a mapping")
		return
	}
	if err == nil {
		doc := catalog.Document{Kind: RememberedKind, Table: table.ID, Name: req.Source, Body: string(body)}
		_, err = ld.loader.cfg.Catalog.Propose(ctx, &catalog.PutDocument{Document: doc, At: now.UnixMicro()})
	}
	if err != nil {
		ld.loader.cfg.Logger.Warn("cannot remember the columns", "delivery", ld.id, "error", err)
		r.Warn(notRemembered + "the catalog did not answer; send them again with the next file")
	}
}
