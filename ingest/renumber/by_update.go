package renumber

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// group is some rows before a statement, and the rows that have taken their place. Nothing tells which became which.
type group struct{ before, after []row }

func contentOf(r row) version { return version{Patient: r.Patient, content: r.content} }

// difference returns the rows that count in only one of two versions of a delivery, in the smallest groups it can.
func (f *Finder) difference(ctx context.Context, t *schema.Table, before, after []schema.Segment) ([]group, error) {
	gone := map[version][]row{}
	err := f.eachRow(ctx, t, currentOnlyIn(before, after), true, func(r row) {
		gone[contentOf(r)] = append(gone[contentOf(r)], r)
	})
	if err != nil {
		return nil, err
	}

	var all group
	err = f.eachRow(ctx, t, currentOnlyIn(after, before), true, func(r row) {
		if same := gone[contentOf(r)]; len(same) > 0 {
			gone[contentOf(r)] = same[1:]
		} else {
			all.after = append(all.after, r)
		}
	})
	for _, rows := range gone {
		all.before = append(all.before, rows...)
	}
	return splitByPatient(all.splitByCells(len(t.Columns))), err
}

// splitByCells divides rows by the columns that the statement has left alone, which are those without a new value.
func (g group) splitByCells(columns int) []group {
	var kept []int
	for column := range columns {
		counts := map[uint64]int{}
		for _, r := range g.before {
			counts[r.cells[column]]++
		}
		hasNewValue := false
		for _, r := range g.after {
			counts[r.cells[column]]--
			hasNewValue = hasNewValue || counts[r.cells[column]] < 0
		}
		if !hasNewValue {
			kept = append(kept, column)
		}
	}

	signature := func(r row) (sum uint64) {
		for _, column := range kept {
			sum += r.cells[column]
		}
		return sum
	}
	return split(g, signature, signature)
}

// splitByPatient divides rows with equal cells. If another row shows that 7 has become 007, so has this one. Without
// such a row, a patient is taken to have kept the number.
func splitByPatient(groups []group) (out []group) {
	became := map[Patient]Patient{}
	for _, g := range groups {
		if g.isPlain() {
			became[g.before[0].Patient] = g.after[0].Patient
		}
	}

	expected := func(r row) Patient { return cmp.Or(became[r.Patient], r.Patient) }
	for _, g := range groups {
		var rest group
		for _, part := range split(g, expected, func(r row) Patient { return r.Patient }) {
			if len(part.before) == len(part.after) {
				out = append(out, part)
				continue
			}
			rest.before = append(rest.before, part.before...)
			rest.after = append(rest.after, part.after...)
		}
		if len(rest.before) > 0 && len(rest.after) > 0 {
			out = append(out, rest)
		}
	}
	return out
}

func split[K comparable](g group, keyBefore, keyAfter func(row) K) []group {
	parts := map[K]group{}
	for _, r := range g.before {
		part := parts[keyBefore(r)]
		part.before = append(part.before, r)
		parts[keyBefore(r)] = part
	}
	for _, r := range g.after {
		part := parts[keyAfter(r)]
		part.after = append(part.after, r)
		parts[keyAfter(r)] = part
	}
	return slices.Collect(maps.Values(parts))
}

// isPlain reports whether the group takes the rows of one patient to one patient.
func (g group) isPlain() bool {
	return len(g.before) == len(g.after) && hasOnePatient(g.before) && hasOnePatient(g.after)
}

func hasOnePatient(rows []row) bool {
	return len(rows) > 0 && !slices.ContainsFunc(rows, func(r row) bool { return r.Patient != rows[0].Patient })
}

func countRows(rows []row, test func(row) bool) (n int) {
	for _, r := range rows {
		if test(r) {
			n++
		}
	}
	return n
}

// eachUpdate visits the UPDATEs that are still in force, the latest first, with the delivery before and after each.
// It skips those that Finder.mixUps lists.
func (f *Finder) eachUpdate(
	ctx context.Context, h *History, visit func(old, updated *catalog.Delivery, changed []group),
) error {
	updates := slices.DeleteFunc(slices.Clone(h.suspects), func(d *catalog.Delivery) bool { return !f.isUpdate(d) })
	slices.SortFunc(updates, func(a, b *catalog.Delivery) int {
		first, _ := f.Snap.Change(a.Changed)
		second, _ := f.Snap.Change(b.Changed)
		return cmp.Compare(second.Index, first.Index)
	})

	mixUps := f.mixUps()
	for _, d := range updates {
		old, ok := f.Snap.Delivery(d.Replaced[0])
		if !ok || old.Purged || old.Superseded != d.ID { // it has expired, or the statement was reverted
			continue
		}
		if slices.Contains(mixUps, old.Removed) {
			continue
		}
		groups, err := f.difference(ctx, f.definitionOf(old), f.Snap.RowsOf(old.ID), f.Snap.RowsOf(d.ID))
		if err != nil {
			return err
		}
		visit(old, d, groups)
	}
	return nil
}

// earlierByUpdate walks back through the UPDATEs of each file.
func (f *Finder) earlierByUpdate(ctx context.Context, h *History, e *Earlier) error {
	fates := map[schema.ID]map[version]bool{} // by file: whether a changed row has ended up with a wanted patient
	return f.eachUpdate(ctx, h, func(old, d *catalog.Delivery, groups []group) {
		t := f.definitionOf(old)
		file := f.Snap.FirstVersion(d).ID
		later := fates[file]
		endsWanted := func(r row) bool {
			if fate, known := later[contentOf(r)]; known {
				return fate
			}
			return f.Wanted(r.Patient)
		}
		fates[file] = map[version]bool{}
		maps.Copy(fates[file], later)

		for _, g := range groups {
			wanted := countRows(g.after, endsWanted)
			isTheirs := wanted == len(g.after) && wanted == len(g.before)
			if !isTheirs {
				e.Unpaired += int64(wanted)
			}
			for _, r := range g.before {
				if isTheirs == f.Wanted(r.Patient) {
					delete(fates[file], contentOf(r))
					continue
				}
				fates[file][contentOf(r)] = isTheirs
				if isTheirs {
					r.delivery = old
					e.add(r, t, version{content: r.content}, old.Removed)
				}
			}
		}
	})
}
