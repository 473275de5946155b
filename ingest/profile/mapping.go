package profile

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/loadoption"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/storedjson"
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
	ofDialect := loadoption.Names(loadoption.Layout, loadoption.Cells)
	return append(ofDialect, "on_bad_row", "max_rejects", "source_column", "period_column")
}

// OptionCheck refuses load options, given by name, whose values a load would refuse.
type OptionCheck func(options map[string]string) error

// ParseMapping parses and validates a mapping sent by a client.
func ParseMapping(text []byte, checkOptions OptionCheck) (*Mapping, error) {
	m := &Mapping{}
	dec := json.NewDecoder(bytes.NewReader(text))
	dec.DisallowUnknownFields()
	err := dec.Decode(m)
	if err == nil && len(bytes.TrimSpace(text[dec.InputOffset():])) > 0 {
		err = errors.New("there is text after the JSON value")
	}
	if err != nil {
		return nil, errs.New(errs.Invalid, "bad-mapping", "the mapping cannot be read: %w", err).
			WithHint(`send {"columns":{"name in the file":"name in the table","not ` +
				`wanted":null},"options":{"delimiter":";"}}`)
	}
	return m, m.validate(checkOptions)
}

func (m *Mapping) validate(checkOptions OptionCheck) error {
	if err := cmp.Or(m.Columns.Validate(), m.Tests.validate()); err != nil {
		return err
	}

	for name := range m.Options {
		if !slices.Contains(MappingOptions(), name) {
			return errs.New(errs.Invalid, "bad-mapping", "a mapping cannot declare %q", name).
				WithHint("it may declare %s", strings.Join(MappingOptions(), ", "))
		}
	}
	return checkOptions(m.Options)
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
	if err := storedjson.Decode(body, &s, "a stored mapping"); err != nil {
		return nil, err
	}
	if s.Version != mappingVersion {
		return nil, errs.New(errs.Corrupt, "bad-mapping", "a stored mapping of version %d cannot be read", s.Version)
	}
	return &s.Mapping, nil
}

// MappingFor returns a source's own mapping, or else the table's default one, or nil. t may be nil.
func MappingFor(snap *catalog.Snapshot, t *schema.Table, source string) (*Mapping, error) {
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

// RejectEditor returns an editor for the rejected lines of d, whose receipt is r. It names the fields as a correction
// will: by the delivery's own columns= and the source's mapping.
func RejectEditor(snap *catalog.Snapshot, d *catalog.Delivery, r *receipt.Receipt) (*reject.Editor, error) {
	reading, err := ParseReading(r.Mapping["columns"])
	if err != nil {
		return nil, err
	}
	columns := reading.Columns
	table, _ := snap.TableByID(d.Table)
	if mapping, err := MappingFor(snap, table, d.Source); err != nil {
		return nil, err
	} else if mapping != nil {
		columns = columns.Over(mapping.Columns)
	}

	byPosition := r.HeaderLine == "" && r.Dialect.Format == "" && len(columns) == 0
	return reject.NewEditor(r.Origin(), func(name string, field int) string {
		if byPosition && field < len(r.Columns) {
			return r.Columns[field].Name
		}
		if target, isMapped := columns.Lookup(name); isMapped {
			return target
		}
		return name
	}), nil
}
