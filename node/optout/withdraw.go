package optout

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/renumber"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// Withdrawal is what withdrawing an opt-out has done, or would do.
type Withdrawal struct {
	Numbers []Number `json:"numbers"` // of the patient, that leave the list
	Entries int64    `json:"entries"` // rows of the list; a number can have several

	// These count the stored rows under the patient's numbers after the withdrawal. A dry run leaves them out.
	VisibleRows int64 `json:"visible_rows"`
	HiddenRows  int64 `json:"hidden_rows"`
	// Remaining has the entries that still hide some, such as one for the same number at every hospital.
	Remaining []Number `json:"remaining,omitempty"`
	// Alike has the entries that stay although only their spelling differs, since they may mean another patient.
	Alike []Number `json:"alike,omitempty"`
}

// Withdraw takes a patient off the list, under all numbers that are sure to be theirs.
func (l List) Withdraw(ctx context.Context, n Number, dryRun bool) (Withdrawal, error) {
	n = n.trimmed()
	if err := n.check(); err != nil {
		return Withdrawal{}, err
	}
	// This comes first, since the search for other numbers does not ask for the caller's rights.
	own, err := l.rows(ctx, "SELECT 1 FROM opt_outs WHERE "+isGiven+" AND "+isNumber+" LIMIT 1", n.params())
	if err != nil {
		return Withdrawal{}, err
	}
	if len(own) == 0 {
		return Withdrawal{}, errs.New(errs.NotFound, "not-found", "that number is not on the opt-out list").
			WithHint("search the list; somebody may have withdrawn it meanwhile")
	}

	numbers, similar, alike, err := l.numbersOf(ctx, n)
	if err != nil {
		return Withdrawal{}, err
	}
	params := map[string]any{}
	condition := anyOf(numbers, "n", params) + " OR NOT " + isGiven + " AND (" + anyOf(similar, "s", params) + ")"
	w, err := l.entriesWhere(ctx, condition, params)
	if err != nil || dryRun {
		return w, err
	}

	remove := &planner.Request{SQL: "DELETE FROM opt_outs WHERE " + condition, Params: params}
	if _, _, err := l.Run.Rows(ctx, remove); err != nil {
		return Withdrawal{}, err
	}
	params = map[string]any{}
	staying, err := l.entriesWhere(ctx, anyOf(alike, "a", params), params)
	w.Alike = staying.Numbers
	if err := cmp.Or(err, l.checkVisible(ctx, slices.Concat(numbers, similar), &w)); err != nil {
		return w, fmt.Errorf("the opt-out is withdrawn, but the patient's rows could not be counted: %w", err)
	}
	return w, nil
}

// numbersOf returns all numbers of a patient, those that are hidden only because they are spelled like these, and the
// other opt-outs that are spelled like these.
func (l List) numbersOf(ctx context.Context, n Number) (numbers, similar, alike []renumber.Patient, _ error) {
	writer := l.Loader.Writer()
	lists := writer.Lists(writer.Snapshot())
	follow := func(starts []renumber.Patient) (all []renumber.Patient, _ error) {
		merges, err := lists.FindMerges(ctx, starts, (*schema.Table).IsProtectedOriginal)
		if err != nil {
			return nil, err
		}
		for _, start := range starts {
			same, _ := merges.Of(start)
			all = append(all, same...)
		}
		return all, nil
	}

	var starts []renumber.Patient
	for _, code := range lists.Twins().With(n.Source) {
		starts = append(starts, renumber.Patient{Source: strings.TrimSpace(code), Identifier: n.Patient})
	}
	numbers, err := follow(starts)
	if err != nil {
		return nil, nil, nil, err
	}
	spellings, err := lists.Spellings(ctx)
	if err != nil {
		return nil, nil, nil, err
	}
	similar, err = follow(spellings.SimilarOnlyTo(numbers))
	return numbers, similar, spellings.GivenLike(numbers), err
}

// anyOf returns the condition for the entries of some numbers, and adds its parameters. No number stands in the SQL,
// which the history of the list keeps.
func anyOf(numbers []renumber.Patient, prefix string, params map[string]any) string {
	terms := []string{"FALSE"}
	for i, p := range numbers {
		name := fmt.Sprint(prefix, i)
		params[name+"_source"], params[name] = p.Source, p.Identifier
		terms = append(terms, fmt.Sprintf("%s = :%s_source AND %s = :%s", sourceSQL, name, patientSQL, name))
	}
	return strings.Join(terms, " OR ")
}

func (l List) entriesWhere(ctx context.Context, condition string, params map[string]any) (w Withdrawal, _ error) {
	sql := "SELECT " + sourceSQL + ", " + patientSQL + ", COUNT(*) FROM opt_outs WHERE " + condition +
		" GROUP BY 1, 2 ORDER BY 1, 2"
	rows, err := l.rows(ctx, sql, params)
	for _, row := range rows {
		w.Numbers = append(w.Numbers, Number{row[0].S, row[1].S})
		w.Entries += row[2].I
	}
	return w, err
}

// checkVisible holds the patient's stored rows against the set by which queries hide rows.
func (l List) checkVisible(ctx context.Context, numbers []renumber.Patient, w *Withdrawal) error {
	snap := l.Loader.Writer().Snapshot()
	var hidden []renumber.Patient
	for _, t := range snap.Tables() {
		if !t.IsProtectedOriginal() || !t.HasSubject() {
			continue
		}
		set, err := l.Loader.OptOuts(ctx, snap, t, 0)
		if err != nil {
			return err
		}
		counts, err := l.countRows(ctx, t, numbers)
		if err != nil {
			return err
		}
		for p, rows := range counts {
			if subject.Set(set).Has([]byte(p.Source), []byte(p.Identifier)) {
				w.HiddenRows += rows
				hidden = append(hidden, p, renumber.Patient{Identifier: p.Identifier})
			} else {
				w.VisibleRows += rows
			}
		}
	}

	params := map[string]any{}
	remaining, err := l.entriesWhere(ctx, anyOf(hidden, "n", params), params)
	w.Remaining = remaining.Numbers
	return err
}

// countRows counts a table's rows by the patients among some numbers. It skips a table that the caller may not read.
func (l List) countRows(
	ctx context.Context, t *schema.Table, numbers []renumber.Patient,
) (map[renumber.Patient]int64, error) {
	source := "''"
	if t.Subject.PerSource {
		source = schema.QuoteName(logical.ColumnField(t, t.Subject.SourceID()).Name)
	}
	patient := schema.QuoteName(logical.ColumnField(t, t.Subject.Column).Name)
	if !logical.ColumnField(t, t.Subject.Column).Type.IsText() {
		patient = "CAST(" + patient + " AS CHAR)"
	}

	params, terms := map[string]any{}, []string{}
	for i, p := range numbers {
		name := fmt.Sprint("n", i)
		params[name] = p.Identifier
		term := patient + " = :" + name
		if t.Subject.PerSource && p.Source != "" {
			params[name+"_source"] = p.Source
			term += " AND " + source + " = :" + name + "_source"
		}
		terms = append(terms, term)
	}
	sql := fmt.Sprintf("SELECT %s, %s, COUNT(*) FROM %s WHERE %s GROUP BY 1, 2",
		source, patient, t.SQLName(), strings.Join(terms, " OR "))
	rows, err := l.rows(ctx, sql, params)
	if errs.Is(err, errs.Denied) || errs.Is(err, errs.NotFound) {
		err = nil
	}

	counts := map[renumber.Patient]int64{}
	for _, row := range rows {
		counts[renumber.Patient{Source: row[0].S, Identifier: row[1].S}] = row[2].I
	}
	return counts, err
}
