package ingest

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/jsonscan"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// MappingKind is the kind of catalog document that stores a Mapping. The document is named after the source.
const MappingKind = catalog.MappingKind

// mappingVersion is the format version of a stored mapping.
const mappingVersion = 1

// Mapping holds one source's column names and default parse options for a table. The mapping of source "" applies to
// sources without their own.
type Mapping struct {
	Columns ColumnMap         `json:"columns,omitempty"` // file column to table column; null ignores it
	Options map[string]string `json:"options,omitempty"` // delimiter, encoding, date_format and so on
	Tests   Tests             `json:"tests,omitempty"`   // of wide files
}

// storedMapping is the catalog's form of a Mapping.
type storedMapping struct {
	Version int `json:"version"`
	Mapping
}

// MappingOptions are the parameters that a mapping may declare.
func MappingOptions() []string {
	return append(DialectParameters(), "on_bad_row", "max_rejects", "source_column", "period_column")
}

// ParseMapping parses and validates a mapping sent by a client.
func ParseMapping(text []byte) (*Mapping, error) {
	m := &Mapping{}
	dec := json.NewDecoder(bytes.NewReader(text))
	dec.DisallowUnknownFields()
	if err := dec.Decode(m); err != nil {
		return nil, errs.New(errs.Invalid, "bad-mapping", "the mapping cannot be read: %w", err).
			WithHint(`send {"columns":{"name in the file":"name in the table","not ` +
				`wanted":null},"options":{"delimiter":";"}}`)
	}
	return m, m.validate()
}

func (m *Mapping) validate() error {
	if err := cmp.Or(m.Columns.validate(), m.Tests.validate()); err != nil {
		return err
	}

	for name := range m.Options {
		if !slices.Contains(MappingOptions(), name) {
			return errs.New(errs.Invalid, "bad-mapping", "a mapping cannot declare %q", name).
				WithHint("it may declare %s", strings.Join(MappingOptions(), ", "))
		}
	}
	_, err := ParseOptions(func(name string) string { return m.Options[name] })
	return err
}

// Level returns the format level at which every node understands the mapping.
func (m *Mapping) Level() catalog.Level {
	if m.Options["decimals"]+m.Options["places"] != "" || len(m.Tests) > 0 {
		return catalog.LevelKinds
	}
	for _, name := range []string{"header_join", "backslashes", "hidden", "merged", "subseconds", "odd_cells"} {
		if m.Options[name] != "" {
			return catalog.LevelFailClosed
		}
	}
	for name := range m.Columns {
		if strings.HasPrefix(name, jsonscan.PathPrefix) {
			return catalog.LevelFailClosed
		}
	}
	if strings.ContainsAny(m.Options["sheet"], "*?[") {
		return catalog.LevelFailClosed
	}
	return catalog.LevelBase
}

// Encode returns the JSON stored in the catalog.
func (m *Mapping) Encode() string {
	text, err := json.Marshal(storedMapping{mappingVersion, *m})
	if err != nil {
		panic("BUG: ingest: a mapping does not marshal: " + err.Error())
	}
	return string(text)
}

// DecodeMapping is the inverse of Encode.
func DecodeMapping(body string) (*Mapping, error) {
	var s storedMapping
	if err := json.Unmarshal([]byte(body), &s); err != nil || s.Version != mappingVersion {
		return nil, errs.New(errs.Corrupt, "bad-mapping", "a stored mapping of version %d cannot be read: %v",
			s.Version, err)
	}
	return &s.Mapping, nil
}

// mappingFor returns the mapping that applies to a source, or nil.
func mappingFor(snap *catalog.Snapshot, t *schema.Table, source string) (*Mapping, error) {
	if t == nil {
		return nil, nil
	}
	d, ok := snap.Document(MappingKind, t.ID, source)
	if !ok {
		d, ok = snap.Document(MappingKind, t.ID, "")
	}
	if !ok {
		return nil, nil
	}
	return DecodeMapping(d.Body)
}

// applyTo fills in the options that the upload leaves undeclared.
func (m *Mapping) applyTo(o *Options) error {
	more, err := ParseOptions(func(name string) string { return m.Options[name] })
	if err != nil {
		return fmt.Errorf("the mapping of the source: %w", err)
	}

	o.fillFrom(&more)
	return nil
}

// fillFrom copies the options that o leaves undeclared from defaults.
func (o *Options) fillFrom(defaults *Options) {
	o.FillFrom(&defaults.Options)
	o.Columns = o.Columns.over(defaults.Columns)
	o.Member, o.Sheet = cmp.Or(o.Member, defaults.Member), cmp.Or(o.Sheet, defaults.Sheet)
	o.SourceColumn = cmp.Or(o.SourceColumn, defaults.SourceColumn)
	o.PeriodColumn = cmp.Or(o.PeriodColumn, defaults.PeriodColumn)
	o.TextTypes = o.TextTypes || defaults.TextTypes
	if o.BadRow == RejectRow {
		o.BadRow = defaults.BadRow
	}
	if !o.MaxRejects.Set && !o.MaxRejects.Counted {
		o.MaxRejects = defaults.MaxRejects
	}
}

// applyDefaults completes the request from the amended delivery and the source's mapping.
func (ld *load) applyDefaults(ctx context.Context, snap *catalog.Snapshot, t *schema.Table) error {
	req := ld.req
	if !req.Amends.IsZero() {
		if err := ld.inheritFromAmended(ctx, snap, t); err != nil {
			return err
		}
		if err := ld.sender.CanSource(access.Load, t, req.Source); err != nil {
			return err
		}
		ld.input.Corrections = true
		if ld.amended.Dialect.RoundPlaces {
			req.Options.FillFrom(&dialect.Options{Places: "round"})
		}
		if ld.amended.Dialect.CutSubseconds {
			req.Options.FillFrom(&dialect.Options{Subseconds: "cut"})
		}
	}

	mapping, err := mappingFor(snap, t, req.Source)
	if err != nil {
		return err
	}
	if mapping != nil {
		if err := mapping.applyTo(&req.Options); err != nil {
			return err
		}
		ld.input.Rename = mapping.Columns
		if ld.wide.tests, err = mapping.Tests.resolve(snap, t); err != nil {
			return err
		}
	}

	if columns := req.Options.Columns.over(ld.input.Rename); len(columns) > 0 {
		ld.input.Rename, req.Options.mapping = columns, columns.json()
	}
	if ld.wide.tests != nil {
		req.Options.mapping += (&Mapping{Tests: mapping.Tests}).Encode()
	}
	ld.resolveSlot(ctx, snap, t)

	ld.options = req.Options.Digest()
	ld.input.Options = req.Options.Options
	// Rounding goes with the table's types, so it also holds for a source that has a mapping of its own.
	if general, _ := mappingFor(snap, t, ""); general != nil {
		ld.input.Options.Places = cmp.Or(ld.input.Options.Places, general.Options["places"])
	}
	ld.input.Verbatim = req.Options.TextTypes
	ld.input.Limits = ld.loader.cfg.Text
	ld.input.Table = t
	if t != nil {
		if ld.tableZone, err = measure.ZoneOfFiles(snap, t); err != nil {
			return err
		}
	}
	ld.applyRecord()
	return ld.applyTemplate(snap, t)
}
