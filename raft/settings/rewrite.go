package settings

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/schema"
)

// Rewrite returns a setting of the definition from as it must read for the definition to, which may be an earlier or a
// later version, or another table. lost names what cannot follow. If that is all of it, the body is empty.
func Rewrite(d catalog.Document, from, to *schema.Table) (_ catalog.Document, lost []string) {
	return Between(from, to).rewrite(d)
}

// A rewriter changes a body in place, and empties it to delete the setting. It names the parts that it has left out.
type rewriter func(m *Move, body object) (lost []string)

// rewriters has every kind of setting, with nil for one that does not depend on the definition.
var rewriters = map[string]rewriter{
	catalog.ChecksKind:       nil,
	catalog.ExpectationsKind: nil,
	catalog.PublicationKind:  nil,
	catalog.StandardKind:     nil,
	catalog.DictionaryKind:   rewriteDictionary,
	catalog.LifecycleKind:    rewriteLifecycle,
	catalog.MappingKind:      rewriteMapping,
	catalog.MeasureKind:      rewriteMeasure,
	catalog.RememberedKind:   rewriteRemembered,
	catalog.SourceRecordKind: rewriteSourceRecord,
	catalog.UnitsKind:        rewriteUnits,
}

func (m *Move) rewrite(d catalog.Document) (_ catalog.Document, lost []string) {
	d.Table = m.To.ID
	var body object
	if rewriters[d.Kind] == nil || json.Unmarshal([]byte(d.Body), &body) != nil {
		return d, nil // whoever reads a damaged one reports that
	}

	before := maps.Clone(body)
	if parts := rewriters[d.Kind](m, body); len(parts) > 0 {
		lost = []string{fmt.Sprintf("%s (%s)", describe(d), strings.Join(parts, ", "))}
	}
	switch {
	case reflect.DeepEqual(before, body):
	case len(body) == 0:
		d.Body = ""
	default:
		d.Body = string(marshal(body))
	}
	return d, lost
}

// describe names a setting, such as "the mapping of source H1".
func describe(d catalog.Document) string {
	text := "the " + strings.ReplaceAll(d.Kind, "-", " ")
	if d.Name != "" {
		text += " of source " + d.Name
	}
	return text
}

// object is a JSON object whose members stay as they were written until they are set.
type object map[string]json.RawMessage

func member[T any](o object, name string) (value T) {
	_ = json.Unmarshal(o[name], &value) // zero if it is absent
	return value
}

func setMember[T any](o object, name string, value T) {
	if !reflect.DeepEqual(member[T](o, name), value) {
		o[name] = marshal(value)
	}
}

func marshal(value any) []byte {
	text, err := json.Marshal(value)
	if err != nil {
		panic("BUG: a setting does not marshal: " + err.Error())
	}
	return text
}

// HasUnit reports whether a unit is set for a column.
func HasUnit(snap *catalog.Snapshot, t *schema.Table, c schema.Column) bool {
	var units map[string]string
	d, _ := snap.Document(catalog.UnitsKind, t.ID, "")
	return json.Unmarshal([]byte(d.Body), &units) == nil && units[c.Name] != ""
}

// rewriteUnits also forgets the names that earlier releases have left behind, which a namesake would inherit.
func rewriteUnits(m *Move, units object) (lost []string) {
	old := maps.Clone(units)
	clear(units)
	for _, c := range m.From.Columns {
		if old[c.Name] == nil {
			continue
		}
		if next, ok := m.Successor(c.ID); ok {
			units[next.Name] = old[c.Name]
		} else {
			lost = append(lost, "column "+c.Name)
		}
	}
	return lost
}

// rewriteDictionary reports no loss, since a comment is expected to go with its column.
func rewriteDictionary(m *Move, entry object) []string {
	comments := member[object](entry, "columns")
	rewriteUnits(m, comments) // both are keyed by column
	setMember(entry, "columns", comments)
	return nil
}

// rewriteMeasure keeps the earlier IDs of a role within one table, since they serve its earlier versions.
func rewriteMeasure(m *Move, roles object) (lost []string) {
	for _, role := range slices.Sorted(maps.Keys(roles)) {
		if role == measure.ZoneMember {
			continue
		}
		ids := member[[]uint32](roles, role)
		if m.replaces() {
			delete(roles, role)
		}
		at := slices.IndexFunc(m.From.Columns, func(c schema.Column) bool { return slices.Contains(ids, c.ID) })
		if at < 0 {
			continue
		}

		was := m.From.Columns[at]
		next, ok := m.Successor(was.ID)
		switch {
		case ok && m.replaces():
			setMember(roles, role, []uint32{next.ID})
		case ok && !slices.Contains(ids, next.ID):
			setMember(roles, role, []uint32{next.ID})
		case !ok && m.goesBack():
			setMember(roles, role, slices.DeleteFunc(ids, func(id uint32) bool { return id >= m.To.NextColumn }))
		}
		if suits := ok && measure.Accepts(role, next.Type); !suits && measure.Accepts(role, was.Type) {
			lost = append(lost, "column "+was.Name+" as its "+role)
		}
	}
	return lost
}

func rewriteLifecycle(m *Move, rule object) (lost []string) {
	becomesReference := m.replaces() && m.To.Reference
	if !becomesReference || member[*int](rule, "keep_periods") == nil {
		return nil
	}
	delete(rule, "keep_periods")
	delete(rule, "kept_from")
	return []string{"keep_periods, because the rows of a reference table do not age"}
}
