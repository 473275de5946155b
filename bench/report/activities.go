package report

import (
	"fmt"
	"slices"

	"github.com/assaydb/assay/storage/bytesize"
)

// Activity is something that a person does on the platform, measured once with Assay's caches on.
type Activity struct {
	Name       string  `json:"name"`
	When       string  `json:"when"`
	Rows       int64   `json:"rows"` // of the table
	Seconds    float64 `json:"seconds"`
	CPUSeconds float64 `json:"cpu_seconds"`
	BytesRead  int64   `json:"bytes_read"` // by the process, so without what its own caches hold
	PeakBytes  int64   `json:"peak_bytes"` // RSS
}

// activityRows shows each activity at the full size, and how its CPU time has grown from the smaller one.
func (r *Result) activityRows() [][]string {
	rows := [][]string{{"activity", "when", "seconds", "CPU s", "CPU s at a tenth", "growth", "read", "memory"}}
	for _, a := range r.Activities {
		at := slices.IndexFunc(r.Activities, func(o Activity) bool {
			return o.Name == a.Name && o.When == a.When && o.Rows < a.Rows
		})
		if at < 0 {
			continue
		}
		smaller, growth := r.Activities[at].CPUSeconds, "-"
		if smaller > 0 { // some systems do not tell the CPU time
			growth = fmt.Sprintf("%.1f", a.CPUSeconds/smaller)
		}
		rows = append(rows, []string{
			a.Name, a.When, fmt.Sprintf("%.2f", a.Seconds), fmt.Sprintf("%.2f", a.CPUSeconds),
			fmt.Sprintf("%.2f", smaller), growth, bytesize.Format(a.BytesRead), bytesize.Format(a.PeakBytes),
		})
	}
	return rows
}
