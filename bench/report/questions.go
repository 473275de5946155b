package report

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/assaydb/assay/storage/bytesize"
)

// Question is one run of a query about patients' histories in Assay, with the caches of results bypassed.
type Question struct {
	Name         string  `json:"name"`
	Rows         int64   `json:"rows"`                  // of the table
	LimitBytes   int64   `json:"limit_bytes,omitempty"` // --query-memory; 0 for the default
	Seconds      float64 `json:"seconds"`
	CPUSeconds   float64 `json:"cpu_seconds"`
	PeakBytes    int64   `json:"peak_bytes"` // that the query had reserved
	SpilledBytes int64   `json:"spilled_bytes"`
	ComparedWith string  `json:"compared_with,omitempty"` // an engine; Assay means its run with the default memory
	Failure      string  `json:"failure,omitempty"`
}

func (q Question) cells() []string {
	limit, answer := "default", "not compared"
	if q.LimitBytes > 0 {
		limit = bytesize.Format(q.LimitBytes)
	}
	if q.ComparedWith != "" {
		answer = "as in " + q.ComparedWith
	}
	return []string{
		q.Name, fmt.Sprint(q.Rows), limit, fmt.Sprintf("%.2f", q.Seconds), fmt.Sprintf("%.2f", q.CPUSeconds),
		bytesize.Format(q.PeakBytes), bytesize.Format(q.SpilledBytes), cmp.Or(q.Failure, answer),
	}
}

func questionHeadings() []string {
	return []string{"question", "rows", "limit", "seconds", "CPU s", "memory", "spilled", "answer"}
}

// String has all figures, so that the log of an interrupted run keeps them.
func (q Question) String() string {
	cells := q.cells()
	for i, heading := range questionHeadings() {
		cells[i] = heading + " " + cells[i]
	}
	return strings.Join(cells, ", ")
}

func (r *Result) questionRows() [][]string {
	rows := [][]string{questionHeadings()}
	for _, q := range r.Questions {
		rows = append(rows, q.cells())
	}
	return rows
}
