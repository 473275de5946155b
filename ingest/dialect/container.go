package dialect

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/spreadsheet"
)

// Container is what an upload says beyond the text that was extracted from it.
type Container struct {
	Sheet      bool               // the text is that of a sheet
	TextFields []int              // formatted as Text
	Spans      []spreadsheet.Span // merged across
	Columns    []schema.Column    // of Parquet files that were joined as JSON Lines
}

// StatedType returns the type that the sender's format gives to a field, if any. For JSON Lines the scan must have
// ended.
func (f *File) StatedType(field int) (schema.Type, bool) {
	switch {
	case f.Wide != nil:
		return f.Wide.statedType(field)
	case f.IsMerged(field), f.IsLimit(field):
		return schema.TypeVarchar, false
	case f.Parquet != nil:
		return f.Parquet.Columns()[field].Type, true
	case field < len(f.container.Columns):
		return f.container.Columns[field].Type, true
	case f.json != nil:
		return schema.TypeJSON, f.isNested(field)
	}
	return schema.TypeVarchar, slices.Contains(f.container.TextFields, field)
}

// HasSchema reports whether the format states the type of every field.
func (f *File) HasSchema() bool { return f.Parquet != nil || f.container.Columns != nil }

// DataLine returns the first line below the preamble and header.
func (f *File) DataLine() int64 {
	if f.layout == nil {
		return 1
	}
	return max(f.layout.dataLine, f.BaseLine+1)
}

// Wanted reports whether the mapping or the destination asks for a field of a CSV file. Fields that share a name
// cannot be told apart, so all of them must be asked for.
func (f *File) Wanted(field int) bool {
	if f.isMergedAway(field) || f.IsRange(field) || f.isSpecimen(field) {
		return true
	}
	if field >= f.SentWidth() || f.Ignores(field) {
		return false
	}

	header := f.layout.names
	for i, name := range f.Names[:f.SentWidth()] {
		if i != field && (header[i] == "" || foldName(header[i]) != foldName(header[field])) {
			continue
		}
		if !f.mapsTo(name) && (f.table == nil || f.table.Column(name) < 0) {
			return false
		}
	}
	return true
}

func (f *File) mapsTo(column string) bool {
	for _, to := range f.mapping {
		if to != nil && strings.EqualFold(*to, column) {
			return true
		}
	}
	return false
}

// knows reports whether the mapping or the destination has a name.
func (c *Config) knows(name string) bool {
	name = cleanName(name)
	for from := range c.Rename {
		if strings.EqualFold(cleanName(from), name) {
			return true
		}
	}
	return c.Table != nil && c.Table.Column(name) >= 0
}

// lowerSuperscripts matches a sheet's m^2 to a column m2, as CSV exports and earlier releases name it.
func (c *Config) lowerSuperscripts(names []string) {
	for i, name := range names {
		plain := strings.ReplaceAll(name, "^", "")
		if c.Container.Sheet && plain != name && !c.knows(name) && c.knows(plain) {
			names[i] = plain
		}
	}
}
