package infer

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/storage/schema"
)

// isCompanion reports whether a column is a companion, or was one until its base column became text.
func isCompanion(table *schema.Table, c schema.Column) bool {
	base, _ := schema.SplitCompanionName(c.Name)
	return base != "" && c.Type == schema.TypeVarchar && table.Column(base) >= 0
}

func hasField(file *dialect.File, name string) bool {
	return slices.ContainsFunc(file.Names, func(field string) bool { return strings.EqualFold(field, name) })
}

// matchWithoutCompanions is match for a table whose companions the file need not supply.
func (t *Target) matchWithoutCompanions(file *dialect.File) (extra []int, err error) {
	table, visible := t.Table, *t.Table
	visible.Columns = slices.DeleteFunc(slices.Clone(table.Columns), func(c schema.Column) bool {
		return isOptional(table, c, file) && !hasField(file, c.Name)
	})
	suppliesAll := !file.Named() && !file.Corrections && file.Width == len(table.Columns)
	if len(visible.Columns) == len(table.Columns) || suppliesAll {
		return t.match(file)
	}

	t.Table = &visible
	extra, err = t.match(file)
	fields := slices.Repeat([]int{-1}, len(table.Columns))
	for i, field := range t.Fields {
		fields[table.ColumnByID(visible.Columns[i].ID)] = field
	}
	t.Table, t.Fields = table, fields
	return extra, err
}

// availability returns a function that tells whether the load can fill a companion column.
func (t *Target) availability(def *schema.Table) func(base string, role schema.Role) convert.Availability {
	existing := map[string]int{}
	for i, c := range def.Columns {
		if _, role := schema.SplitCompanionName(c.Name); role != "" {
			existing[strings.ToLower(c.Name)] = i
		}
	}
	canAdd := convert.GainsCompanions(def) && 3*len(def.Columns) <= schema.MaxColumns

	return func(base string, role schema.Role) convert.Availability {
		name := role.Name(base)
		switch i, exists := existing[strings.ToLower(name)]; {
		case exists && t.Fields[i] < 0 && def.Columns[i].Type == schema.TypeVarchar:
			return convert.Present
		case !exists && canAdd && len(name) <= schema.MaxNameBytes:
			return convert.Addable
		}
		return convert.Unavailable
	}
}

// addCompanions appends the companions that the forms need and the table lacks.
func (t *Target) addCompanions(def *schema.Table) {
	for _, k := range companions(def, t.Forms) {
		if k.Column < 0 {
			t.addColumn(def, k.Role.Name(def.Columns[k.Base].Name), -1)
			t.Forms = append(t.Forms, convert.Form{})
		}
	}
}

// companions lists the companions that the forms need. Column is -1 for one that the table lacks.
func companions(table *schema.Table, forms []convert.Form) (list []convert.Companion) {
	add := func(base int, role schema.Role) {
		column := table.Column(role.Name(table.Columns[base].Name))
		list = append(list, convert.Companion{Column: column, Base: base, Role: role})
	}
	for i, form := range forms {
		if form.Comparator {
			add(i, schema.ComparatorRole)
		}
		if form.KeepText {
			add(i, schema.TextRole)
		}
	}
	return list
}
