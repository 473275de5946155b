package profile

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// Doubtful is a live delivery whose numbers, dates or letters may have been misread.
type Doubtful struct {
	Delivery schema.ID `json:"delivery_id"`
	Source   string    `json:"source"`
	Period   string    `json:"period"`
	Reasons  []string  `json:"reasons"`
}

// DoubtfulDeliveries lists the live deliveries that were read with an undeclared thousands mark, or with another
// notation than most files of their source. Of a source whose code page was only guessed, it lists the first file
// that was read in it. It reads the receipts of the sources that sees accepts, and no rows.
func (rs Records) DoubtfulDeliveries(
	ctx context.Context, t *schema.Table, sees func(source string) bool,
) ([]Doubtful, error) {
	snap := rs.Receipts.Snapshot()
	bySource := map[string][]*catalog.Delivery{}
	for d := range snap.DeliveriesWhere(t.ID, sees) {
		if d.Removed == 0 && d.Rows > 0 && len(d.Files) > 0 {
			bySource[d.Source] = append(bySource[d.Source], new(*d))
		}
	}

	all := []Doubtful{}
	for _, source := range slices.Sorted(maps.Keys(bySource)) {
		deliveries := bySource[source]
		notations := make([]map[string]receipt.Notation, len(deliveries))
		habits, firstGuessed := habitCounts{}, -1
		for i, d := range deliveries {
			r, err := rs.Receipts.Decode(ctx, d)
			if ctx.Err() != nil {
				return nil, ctx.Err()
			} else if err != nil {
				continue // the status reports lost files
			}
			notations[i] = notationsInUse(r, d, t)
			isEarlier := firstGuessed < 0 || d.LoadedAt < deliveries[firstGuessed].LoadedAt
			if isEarlier && r.GuessedCharset() == "windows-1252" { // UTF-16 cannot be mistaken
				firstGuessed = i
			}
			if source != "" { // files without a source may come from anyone
				habits.add(notations[i])
			}
		}
		record, _, _ := rs.Learned(ctx, snap, t, source) // what is known without a lost receipt will do
		for i, d := range deliveries {
			// A notation that the source has declared since settles its earlier files too.
			maps.DeleteFunc(notations[i], func(column string, n receipt.Notation) bool {
				now := record.Notation[column]
				sameMark := n.Thousands == "" || n.Thousands == cmp.Or(now.Thousands, record.Options["thousands"])
				return now.Basis == receipt.BasisDeclared && habitOf(now) == habitOf(n) && sameMark
			})
			reasons := habits.doubts(notations[i])
			isConfirmed := record.EncodingBasis == receipt.BasisDeclared && record.Options["encoding"] == "windows-1252"
			if i == firstGuessed && !isConfirmed {
				reasons = append(reasons, "this and later files of its source were read with encoding=windows-1252, "+
					"which was only guessed")
			}
			_, seen := snap.Document(catalog.SeenKind, t.ID, d.ID.String()) // a steward's mark from before release 0.7
			if len(reasons) > 0 && !seen {
				all = append(all, Doubtful{d.ID, d.Source, d.Period, reasons})
			}
		}
	}
	return all, nil
}

// notationsInUse returns how the columns were read, by their present names. A notation that follows an earlier
// declaration of the source counts as declared.
func notationsInUse(r *receipt.Receipt, d *catalog.Delivery, t *schema.Table) map[string]receipt.Notation {
	used := r.Notations(receipt.BasisUnconfirmed)
	for name, recorded := range cmp.Or(r.Record, &receipt.StoredRecord{}).Notation {
		if recorded.Basis == receipt.BasisDeclared && habitOf(recorded) == habitOf(used[name]) {
			used[name] = recorded
		}
	}
	read := receipt.Receipt{Columns: r.Columns, Record: &receipt.StoredRecord{Habits: receipt.Habits{Notation: used}}}
	return read.RecordFor(d, t).Notation
}

// habitOf names a notation without its thousands mark, which only large values show.
func habitOf(n receipt.Notation) string {
	return receipt.Notation{Decimal: n.Decimal, DateFormat: n.DateFormat}.String()
}

func hasUndeclaredThousands(n receipt.Notation) bool {
	return n.Basis != receipt.BasisDeclared && (n.Thousands == "." || n.Thousands == ",")
}

// habitCounts counts a source's deliveries by column and habit.
type habitCounts map[string]map[string]int

func (h habitCounts) add(notations map[string]receipt.Notation) {
	for column, n := range notations {
		if h[column] == nil {
			h[column] = map[string]int{}
		}
		if !hasUndeclaredThousands(n) { // months that inherited a wrong one must not outvote the sound ones
			h[column][habitOf(n)]++
		}
	}
}

func (h habitCounts) doubts(notations map[string]receipt.Notation) (reasons []string) {
	for _, column := range slices.Sorted(maps.Keys(notations)) {
		n, counts := notations[column], h[column]
		others := slices.DeleteFunc(slices.Sorted(maps.Keys(counts)), func(habit string) bool {
			return habit == habitOf(n) || counts[habit] < counts[habitOf(n)]
		})
		switch {
		case n.Basis == receipt.BasisDeclared:
		case hasUndeclaredThousands(n):
			reasons = append(reasons, fmt.Sprintf("column %q was read with thousands=%s, which nobody declared",
				column, n.Thousands))
		case len(others) > 0:
			reasons = append(reasons, fmt.Sprintf("column %q was read with %s, and with %s in others of its source",
				column, habitOf(n), others[0]))
		}
	}
	return reasons
}
