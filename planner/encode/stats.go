package encode

import "github.com/assaydb/assay/planner"

// Stats describes the work done by a query.
type Stats struct {
	RowsScanned     int64   `json:"rows_scanned"`
	BytesScanned    int64   `json:"bytes_scanned"`
	SegmentsTotal   int64   `json:"segments_total"`
	SegmentsPruned  int64   `json:"segments_pruned"`
	RowGroupsTotal  int64   `json:"row_groups_total"`
	RowGroupsPruned int64   `json:"row_groups_pruned"`
	ElapsedMS       float64 `json:"elapsed_ms"`
	Nodes           int     `json:"nodes"`
	Cache           string  `json:"cache"`
	Withheld        bool    `json:"withheld,omitempty"` // the counts are zero, since they would reveal hidden data
}

// StatsOf converts query statistics to their JSON form.
func StatsOf(st planner.Stats) Stats {
	return Stats{
		RowsScanned:     st.RowsScanned,
		BytesScanned:    st.BytesScanned,
		SegmentsTotal:   st.SegmentsTotal,
		SegmentsPruned:  st.SegmentsPruned,
		RowGroupsTotal:  st.RowGroupsTotal,
		RowGroupsPruned: st.RowGroupsPruned,
		ElapsedMS:       float64(st.Elapsed.Microseconds()) / 1000,
		Nodes:           st.Nodes,
		Cache:           st.Cache,
		Withheld:        st.Withheld,
	}
}
