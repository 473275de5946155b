package optout

import (
	"context"
	"strings"
	"time"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/roster"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// maxFound bounds a search, which reads a receipt for each delivery among its entries.
const maxFound = 100

// Loader is what a List needs of an *ingest.Loader.
type Loader interface {
	Writer() *write.Writer
	Receipt(ctx context.Context, delivery schema.ID) (*ingest.Receipt, error)
	// OptOuts returns the bytes of a subject.Set with the patients whom the list hides in a table.
	OptOuts(ctx context.Context, today *catalog.Snapshot, t *schema.Table, at uint64) (string, error)
}

// List is the opt-out list for one caller.
type List struct {
	Loader Loader
	Run    planner.Runner
}

// Number names a patient.
type Number struct {
	Source  string `json:"source"` // empty for every hospital
	Patient string `json:"patient"`
}

// Entry is a number on the list.
type Entry struct {
	Number
	RecordedAt  time.Time `json:"recorded_at,omitzero"`
	RecordedBy  string    `json:"recorded_by,omitempty"`
	FromFile    bool      `json:"from_file,omitempty"`    // the time and the user are those of the list's file
	CarriedOver bool      `json:"carried_over,omitempty"` // from another number of the patient
}

// Found is the answer to a search.
type Found struct {
	Entries []Entry `json:"entries"` // at most 100, the newest first
	Total   int64   `json:"total"`
}

// The list compares its cells without the blanks around them.
const (
	sourceSQL  = "TRIM(COALESCE(source, ''))"
	patientSQL = "TRIM(patient)"
	isNumber   = sourceSQL + " = :source AND " + patientSQL + " = :patient"
	isGiven    = "NOT (_period <=> '" + protection.SimilarPeriod + "')"
)

func (n Number) trimmed() Number {
	return Number{strings.TrimSpace(n.Source), strings.TrimSpace(n.Patient)}
}

func (n Number) params() map[string]any {
	return map[string]any{"source": n.Source, "patient": n.Patient}
}

func (n Number) check() error {
	if n.Patient == "" {
		return errs.New(errs.Invalid, "bad-parameter", "an opt-out needs a patient's number")
	}
	return nil
}

func (l List) rows(ctx context.Context, sql string, params map[string]any) ([][]schema.Value, error) {
	rows, _, err := l.Run.Rows(ctx, &planner.Request{SQL: sql, Params: params, ReadOnly: true})
	return rows, err
}

// Search lists the numbers that contain a text, in any case. With a source, it lists those that hold at that hospital.
func (l List) Search(ctx context.Context, part Number) (Found, error) {
	// The IDs of deliveries sort by time.
	const sql = "SELECT " + sourceSQL + ", " + patientSQL + ", MIN(CONCAT(_delivery, COALESCE(_period, '')))," +
		" COUNT(*) OVER () FROM opt_outs WHERE " + isGiven + " AND INSTR(LOWER(patient), LOWER(:patient)) > 0" +
		" AND (:source = '' OR " + sourceSQL + " IN ('', :source)) GROUP BY 1, 2 ORDER BY 3 DESC, 1, 2 LIMIT :most"
	params := part.trimmed().params()
	params["most"] = int64(maxFound)
	rows, err := l.rows(ctx, sql, params)

	found := Found{Entries: []Entry{}}
	receipts := map[string]Entry{}
	for _, row := range rows {
		delivery, carried := strings.CutSuffix(row[2].S, roster.CarriedPeriod)
		if _, known := receipts[delivery]; !known {
			receipts[delivery] = l.originOf(ctx, delivery)
		}
		e := receipts[delivery]
		e.Number, e.CarriedOver = Number{row[0].S, row[1].S}, carried
		found.Entries, found.Total = append(found.Entries, e), row[3].I
	}
	return found, err
}

// originOf says when and by whom a delivery was made. An entry is worth listing even if its receipt cannot be read.
func (l List) originOf(ctx context.Context, delivery string) Entry {
	id, err := schema.ParseID(delivery[:min(len(delivery), len(schema.ID{}.String()))])
	if err != nil {
		return Entry{}
	}
	r, err := l.Loader.Receipt(ctx, id)
	switch {
	case err != nil:
		return Entry{}
	case r.Statement != nil:
		return Entry{RecordedAt: r.LoadedAt, RecordedBy: r.Statement.By}
	}
	return Entry{RecordedAt: r.LoadedAt, RecordedBy: r.SentBy, FromFile: true}
}

// Recorded is the outcome of recording an opt-out.
type Recorded struct {
	Added    bool              `json:"added"` // false if the number was on the list
	Warnings []planner.Warning `json:"warnings,omitempty"`
}

// Record puts a number on the list, unless it is there.
func (l List) Record(ctx context.Context, n Number) (Recorded, error) {
	n = n.trimmed()
	if err := n.check(); err != nil {
		return Recorded{}, err
	}
	listed, err := l.rows(ctx, "SELECT 1 FROM opt_outs WHERE "+isGiven+" AND "+isNumber+" LIMIT 1", n.params())
	if err != nil || len(listed) > 0 {
		return Recorded{}, err
	}

	const insert = "INSERT INTO opt_outs (source, patient) VALUES (NULLIF(:source, ''), :patient)"
	_, warnings, err := l.Run.Rows(ctx, &planner.Request{SQL: insert, Params: n.params()})
	return Recorded{Added: err == nil, Warnings: warnings}, err
}
