package ingest

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// Doubtful is a live delivery whose numbers or dates may have been misread.
type Doubtful struct {
	Delivery schema.ID `json:"delivery_id"`
	Source   string    `json:"source"`
	Period   string    `json:"period"`
	Reasons  []string  `json:"reasons"`
}

// DoubtfulDeliveries lists those with an undeclared thousands mark, or with another notation than most of their
// source. It reads the receipts of all live deliveries that the caller sees, and no rows.
func (l *Loader) DoubtfulDeliveries(ctx context.Context, t *schema.Table) ([]Doubtful, error) {
	snap, sees := l.cfg.Catalog.Snapshot(), l.caller(ctx).DeliveryFilter(t)
	bySource := map[string][]*catalog.Delivery{}
	for d := range snap.Deliveries(t.ID) {
		if d.Removed == 0 && d.Rows > 0 && len(d.Files) > 0 && sees(d.Source) {
			bySource[d.Source] = append(bySource[d.Source], new(*d))
		}
	}

	all := []Doubtful{}
	for _, source := range slices.Sorted(maps.Keys(bySource)) {
		deliveries := bySource[source]
		notations, habits := make([]map[string]Notation, len(deliveries)), habitCounts{}
		for i, d := range deliveries {
			r, err := l.decodeReceipt(ctx, d)
			if ctx.Err() != nil {
				return nil, classify(ctx, ctx.Err())
			} else if err != nil {
				continue // the status reports lost files
			}
			notations[i] = r.notationsInUse(d, t)
			if source != "" { // those without one may come from anyone
				habits.add(notations[i])
			}
		}
		for i, d := range deliveries {
			if reasons := habits.doubts(notations[i]); len(reasons) > 0 && seenOf(snap, d) == nil {
				all = append(all, Doubtful{d.ID, d.Source, d.Period, reasons})
			}
		}
	}
	return all, nil
}

// notationsInUse tells how the columns were read, by their present names. Following a declaration counts as one.
func (r *Receipt) notationsInUse(d *catalog.Delivery, t *schema.Table) map[string]Notation {
	used := r.notations(basisUnconfirmed)
	for name, recorded := range cmp.Or(r.Record, &StoredRecord{}).Notation {
		if recorded.Basis == basisDeclared && recorded.habit() == used[name].habit() {
			used[name] = recorded
		}
	}
	read := Receipt{Columns: r.Columns, Record: &StoredRecord{Habits: Habits{Notation: used}}}
	return read.recordFor(d, t).Notation
}

// habit leaves out the thousands mark, which only large values show.
func (n Notation) habit() string {
	return Notation{Decimal: n.Decimal, DateFormat: n.DateFormat}.String()
}

func (n Notation) hasUndeclaredThousands() bool {
	return n.Basis != basisDeclared && (n.Thousands == "." || n.Thousands == ",")
}

// habitCounts counts a source's deliveries by column and habit.
type habitCounts map[string]map[string]int

func (h habitCounts) add(notations map[string]Notation) {
	for column, n := range notations {
		if h[column] == nil {
			h[column] = map[string]int{}
		}
		if !n.hasUndeclaredThousands() { // months that inherited a wrong one must not outvote the sound ones
			h[column][n.habit()]++
		}
	}
}

func (h habitCounts) doubts(notations map[string]Notation) (reasons []string) {
	for _, column := range slices.Sorted(maps.Keys(notations)) {
		n, counts := notations[column], h[column]
		others := slices.DeleteFunc(slices.Sorted(maps.Keys(counts)), func(habit string) bool {
			return habit == n.habit() || counts[habit] < counts[n.habit()]
		})
		switch {
		case n.Basis == basisDeclared:
		case n.hasUndeclaredThousands():
			reasons = append(reasons, fmt.Sprintf("column %q was read with thousands=%s, which nobody declared",
				column, n.Thousands))
		case len(others) > 0:
			reasons = append(reasons, fmt.Sprintf("column %q was read with %s, and with %s in others of its source",
				column, n.habit(), others[0]))
		}
	}
	return reasons
}
