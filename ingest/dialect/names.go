package dialect

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/assaydb/assay/ingest/jsonscan"
	"github.com/assaydb/assay/storage/schema"
)

// ErrorColumn names the column that precedes the sender's own columns in a download of rejected lines.
const ErrorColumn = "error"

// Named reports whether the fields have names, from a header, a mapping or the format.
func (f *File) Named() bool { return f.HasHeader || f.mapped || f.Dialect.Format != "" }

// name sets the names of the fields.
func (f *File) name(own []string) {
	if f.HasHeader || f.Dialect.Format != "" {
		f.Headings = own
	}
	names := f.addLimits(own, slices.Clone(f.rename(own)))
	f.findSpecimen(own, names)
	f.findMerges(own, names)
	f.Names = f.uniqueNames(names)
}

// rename applies the mapping to the field names.
func (f *File) rename(names []string) []string {
	if len(f.mapping) == 0 {
		return names
	}

	byName := make(map[string]*string, len(f.mapping))
	for from, to := range f.mapping {
		byName[strings.ToLower(cleanName(from))] = to
	}

	out := slices.Clone(names)
	numbered := NumberedHeadings(names)
	for i, name := range names {
		if name == "" {
			name = fmt.Sprintf("col_%d", i+1)
		}
		to, ok := byName[strings.ToLower(cleanName(name))]
		if exact, named := f.mapping[name]; named { // long paths may differ only beyond the length of a name
			to = exact
		}
		if own, named := byName[strings.ToLower(numbered[i])]; named {
			to, ok = own, true
		}
		switch {
		case !ok:
			continue
		case to == nil:
			f.ignore(i, len(names))
		default:
			out[i], f.mapped = *to, true
		}
	}

	// With patient:|MRN:patient, the field that is left out must not keep the name from the one that is mapped to it.
	for i, isIgnored := range f.ignored[:min(len(f.ignored), len(out))] {
		if isIgnored && f.mapsTo(out[i]) {
			out[i] += " (left out)"
		}
	}
	return out
}

// NamesOf returns the Names that another header would get under this file's mapping.
func (f *File) NamesOf(header []string) []string {
	probe := &File{mapping: f.mapping}
	return probe.uniqueNames(probe.rename(header))
}

// NumberedHeadings returns the names by which a mapping tells repeated headings apart: Unit#1, Unit#2.
func NumberedHeadings(headings []string) []string {
	seen, out := map[string]int{}, make([]string, len(headings))
	for i, heading := range headings {
		name := cleanName(heading)
		seen[strings.ToLower(name)]++
		out[i] = name + "#" + strconv.Itoa(seen[strings.ToLower(name)])
	}
	return out
}

// MappingNames returns the name by which a mapping addresses each field.
func (f *File) MappingNames() []string {
	names := slices.Clone(f.Names)
	if f.Wide != nil {
		return names
	}
	numbered := NumberedHeadings(f.Headings)
	for field, heading := range f.Headings {
		switch heading = cleanName(heading); {
		case heading == "":
		case !strings.HasSuffix(numbered[field], "#1") || slices.Contains(numbered, heading+"#2"):
			names[field] = numbered[field]
		case strings.HasPrefix(heading, jsonscan.PathPrefix):
			names[field] = f.Headings[field]
		default:
			names[field] = heading
		}
	}
	return names
}

// IsMappedByNumber reports whether the mapping names one of the NumberedHeadings.
func (f *File) IsMappedByNumber(numbered string) bool {
	return (&Config{Rename: f.mapping}).knows(numbered)
}

func (f *File) ignore(i, width int) {
	if f.ignored == nil {
		f.ignored = make([]bool, width)
	}
	f.ignored[i] = true
}

// Ignores reports whether field i is left out of the load.
func (f *File) Ignores(i int) bool {
	fillsOthers := f.isMergedAway(i) || f.IsRange(i) || f.isSpecimen(i) && !f.specimen.isKept
	return i < len(f.ignored) && f.ignored[i] || fillsOthers
}

// ignoreErrorColumn ignores a leading ErrorColumn, unless the table has a column of that name.
func (f *File) ignoreErrorColumn(names []string, table *schema.Table) {
	if f.Named() && len(names) > 1 && strings.EqualFold(strings.TrimSpace(names[0]), ErrorColumn) &&
		(table == nil || table.Column(ErrorColumn) < 0) {
		f.ignore(0, len(names))
	}
}

// cleanName turns a header cell into a valid column name.
func cleanName(s string) string {
	s = strings.TrimSpace(strings.TrimPrefix(s, "\ufeff"))
	s = strings.Map(func(r rune) rune {
		if r < ' ' || r == 0x7f || r == utf8.RuneError || strings.ContainsRune("/\\`\"'", r) {
			return '_'
		}
		return r
	}, s)
	for len(s) > schema.MaxNameBytes-8 { // leave space for a numeric suffix
		_, n := utf8.DecodeLastRuneInString(s)
		s = s[:len(s)-n]
	}
	return s
}

// SameName reports whether a mapping for one heading applies to the other.
func SameName(a, b string) bool { return strings.EqualFold(cleanName(a), cleanName(b)) }

// maxRenameNotes bounds the notes about one header.
const maxRenameNotes = 100

// uniqueNames names every field: col_3 for an empty cell, name_2 for a duplicate.
func (f *File) uniqueNames(cells []string) []string {
	taken := map[string]bool{}
	for _, v := range schema.VirtualColumns() {
		taken[v.Name] = true
	}

	for _, c := range cells {
		taken["\x00"+strings.ToLower(cleanName(c))] = true // reserved, so that no generated name collides with it
	}

	out := make([]string, len(cells))
	renamed := 0
	next := map[string]int{} // next suffix per name; thousands of columns may share one
	for i, cell := range cells {
		name := cleanName(cell)
		if name == "" || name == "." || name == ".." {
			name = "col_" + strconv.Itoa(i+1)
		}

		base, low := name, strings.ToLower(name)
		for n := max(2, next[low]); taken[strings.ToLower(name)] ||
			name != base && taken["\x00"+strings.ToLower(name)]; n++ {
			name = base + "_" + strconv.Itoa(n)
			next[low] = n + 1
		}

		taken[strings.ToLower(name)] = true
		out[i] = name
		if (f.HasHeader || f.Dialect.Format != "") && name != strings.TrimSpace(cell) {
			if renamed++; renamed <= maxRenameNotes {
				note := fmt.Sprintf("column %d has the header %q and was named %q", i+1, cell, name)
				f.Renames = append(f.Renames, note)
			}
		}
	}

	if renamed > maxRenameNotes {
		f.Renames = append(f.Renames, fmt.Sprintf("%d further columns were renamed", renamed-maxRenameNotes))
	}
	return out
}

// IsVirtual reports whether every table has this column implicitly. Mirrored files contain all but _segment.
func IsVirtual(name string) bool {
	return slices.ContainsFunc(schema.VirtualColumns(), func(v schema.Column) bool {
		return strings.EqualFold(v.Name, name)
	})
}
