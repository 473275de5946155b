package dialect

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/jsonscan"
	"github.com/assaydb/assay/storage/schema"
)

// parsePaths returns the names of the mapping that may be paths into nested values.
func (f *File) parsePaths() (paths []jsonscan.Path) {
	for _, name := range slices.Sorted(maps.Keys(f.mapping)) {
		if path, ok := jsonscan.ParsePath(name); ok && f.mapping[name] != nil {
			paths = append(paths, path)
		}
	}
	return paths
}

// nesting decides how to treat objects and arrays under a key. A JSON column accepts them, as does a column whose type
// is still open; they are skipped if the key is ignored.
func (f *File) nesting(key string) jsonscan.Nesting {
	probe := &File{mapping: f.mapping}
	name := probe.rename([]string{key})[0]
	if probe.Ignores(0) {
		return jsonscan.Ignore
	}
	if _, _, isRange := f.ranges.table.RangeColumns(name); isRange && !SameName(key, name) {
		return jsonscan.Refuse
	}

	// The first pass accepts nested values. If they prove to be exceptions, later passes reject their lines.
	open := jsonscan.Accept
	isRoot := slices.ContainsFunc(f.paths, func(p jsonscan.Path) bool { return p.StartsAt(key) })
	if f.documents != nil && !f.documents[key] && !isRoot {
		open = jsonscan.Refuse
	}

	if t := f.table; t != nil {
		switch i := t.Column(cleanName(name)); {
		case i >= 0 && t.Columns[i].Type.Kind == schema.JSON:
			return jsonscan.AsJSON
		case i >= 0 && t.Inferred && t.Columns[i].Type == schema.TypeVarchar: // it may have been null so far
			return open
		case i >= 0 && isRoot && f.mapsTo(name) && !probe.mapped: // a path takes the key's name
			return jsonscan.Accept
		case i >= 0:
			return jsonscan.Refuse
		case t.EffectivePolicy().Columns == schema.ColumnsIgnore, f.Corrections && strings.EqualFold(name, ErrorColumn):
			return jsonscan.Ignore
		}
	}
	isDocument := func(c schema.Column) bool { return c.Name == key && c.Type == schema.TypeJSON }
	if f.documents[key] || slices.ContainsFunc(f.container.Columns, isDocument) {
		return jsonscan.AsJSON
	}
	return open
}

// isNested reports whether a field of JSON Lines holds documents. The first pass decides.
func (f *File) isNested(field int) bool {
	if f.documents != nil {
		return f.documents[f.json.Key(field)]
	}
	return f.json.IsNested(field)
}

// NeedsReexamination reports whether a first pass over JSON Lines saw cells otherwise than the later ones will.
func (f *File) NeedsReexamination() bool {
	dependsOnNames := f.Dialect.DateFormats != "" || len(f.usual.DateFormats) > 0 || f.MergesFields() ||
		f.SplitsRanges()
	return f.json != nil && !f.isGuessed && (dependsOnNames || f.json.AcceptedStrays())
}

// ignoreFlattened leaves out the keys that the mapping takes paths from, unless they are wanted whole too. It returns
// the keys with other names for those, so that a path such as code.text can be named code.
func (f *File) ignoreFlattened(keys []string) []string {
	names := slices.Clone(keys)
	mapping, table := Config{Rename: f.mapping}, Config{Table: f.table}
	for _, path := range f.paths {
		i := slices.IndexFunc(keys, path.StartsAt)
		if i < 0 || mapping.knows(keys[i]) {
			continue
		}
		// A flat file can have both the keys a and a.b.
		flat := !path.Explicit() && !f.isNested(i)
		if !flat && (!table.knows(keys[i]) || f.mapsTo(keys[i])) {
			f.ignore(i, len(keys))
			names[i] = keys[i] + ".*"
		}
	}
	return names
}

// PathWarnings names the paths of the mapping that led nowhere. The scan must have ended.
func (f *File) PathWarnings() (warnings []string) {
	if f.fhir != nil {
		return f.fhir.warnings()
	}
	if f.json == nil {
		return nil
	}
	unmatched := f.json.UnmatchedPaths()
	for _, name := range unmatched {
		if f.hasOtherSource(*f.mapping[name], unmatched) {
			continue
		}
		warnings = append(warnings, fmt.Sprintf("no line has a value at the path %q", name))
	}
	return warnings
}

// hasOtherSource reports whether the mapping fills a column from a key of the file that is none of the given paths.
func (f *File) hasOtherSource(column string, paths []string) bool {
	return slices.ContainsFunc(f.json.Keys(), func(key string) bool {
		to := f.mapping[key]
		return to != nil && strings.EqualFold(*to, column) && !slices.Contains(paths, key)
	})
}
