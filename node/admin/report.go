package admin

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/assaydb/assay/node/repair"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/consensus"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage/diskspace"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/timezone"
)

const (
	reportPath   = "/admin/report"
	reportFormat = 1 // bump when a field changes meaning, not when one is added
)

// Files compares a node's replicas with their assigned placement.
type Files struct {
	Missing repair.Amount `json:"missing"`         // assigned here but not yet copied
	Surplus repair.Amount `json:"extra"`           // stored here but assigned elsewhere
	Error   string        `json:"error,omitempty"` // why copying fails
}

// DiskUsage counts the files stored on a node.
type DiskUsage struct {
	Files int64 `json:"files"`
	Bytes int64 `json:"bytes,omitempty"` // 0: not counted
}

// Disk is the file system of a node's data, in bytes.
type Disk struct {
	Free  int64 `json:"free"`
	Total int64 `json:"total"`

	MinFree int64 `json:"min_free,omitempty"` // the node's setting; 0: a tenth of Total
	Full    bool  `json:"full,omitempty"`     // only the reserve is left, so the node takes no loads

	GrowthPerDay int64  `json:"growth_per_day,omitempty"`
	GrowthDays   int64  `json:"growth_days,omitempty"` // over which that was measured; 0 on the first day
	DaysLeft     *int64 `json:"days_left,omitempty"`   // until it is Full, if it grows
}

// DiskOf returns the usage of the file system that contains a directory, or nil if it is unknown.
func DiskOf(dir string) *Disk {
	u, known := diskspace.UsageOf(dir)
	if !known {
		return nil
	}
	return &Disk{Free: u.Free, Total: u.Total}
}

// Low reports whether the disk needs an operator's attention.
func (d *Disk) Low() bool { return d.Full || d.Free < cmp.Or(d.MinFree, d.Total/10) }

// Cold describes the segments that live in the mirror alone, history included.
type Cold struct {
	Segments int64 `json:"segments"`
	Bytes    int64 `json:"bytes"`
	Cached   int64 `json:"bytes_cached"`  // on this node's disk
	Fetched  int64 `json:"bytes_fetched"` // by this node's queries since it started
}

// Mirror describes the lag of the mirror.
type Mirror struct {
	Location string `json:"location"`
	Index    uint64 `json:"catalog_index"`
	Objects  int    `json:"objects_behind"`
	Bytes    int64  `json:"bytes_behind"`
	Log      int    `json:"commands_behind"`
	Error    string `json:"error,omitempty"`
	Advice   string `json:"advice,omitempty"` // the part of Error that says what to do

	Seconds float64 `json:"seconds_behind"` // the age of the oldest change that it lacks

	Damaged []string `json:"damaged_segments,omitempty"` // no intact replica is known

	// Unreachable counts the deliveries whose files are only on nodes that do not respond.
	Unreachable int  `json:"unreachable_deliveries,omitempty"`
	Complete    bool `json:"complete,omitempty"` // see Covers

	Notes []string `json:"notes,omitempty"` // properties of the store, such as versioning

	ListedAt   time.Time `json:"listed_at,omitzero"`   // when its objects were last compared with the catalog
	VerifiedAt time.Time `json:"verified_at,omitzero"` // when their checksums last were
	Differs    bool      `json:"differs,omitempty"`    // this node's store lacks the leader's heartbeat

	Unreached bool `json:"unreached,omitempty"` // the leader has written nothing to the store since its election

	IcebergIndex uint64 `json:"iceberg_index,omitempty"` // catalog index that the Iceberg view has reached
	IcebergError string `json:"iceberg_error,omitempty"`
}

// Age returns Seconds for people.
func (m *Mirror) Age() time.Duration { return time.Duration(m.Seconds) * time.Second }

// Covers reports whether a restore would recover every row up to a catalog index.
func (m *Mirror) Covers(index uint64) bool {
	return m.Index >= index && m.Objects+m.Log+m.Unreachable+len(m.Damaged) == 0 && m.Error == "" && !m.Differs
}

// Workload is how busy a node is.
type Workload struct {
	Processors     int     `json:"processors"`
	BusyProcessors float64 `json:"busy_processors"` // in the last second
	Memory         int64   `json:"memory_bytes"`
	MemoryLimit    int64   `json:"memory_limit_bytes"`
	// MachineCPU is the share of the machine's processors that all programs have used in the last second.
	MachineCPU *float64 `json:"machine_cpu,omitempty"`

	Queries          int `json:"queries"` // that it coordinates, including those that wait
	WaitingQueries   int `json:"waiting_queries"`
	Fragments        int `json:"fragments"` // that it runs for other nodes
	HeavyFragments   int `json:"heavy_fragments"`
	WaitingFragments int `json:"waiting_fragments"`
}

// Report is a node's own status.
type Report struct {
	Version      string     `json:"version"`
	TZData       string     `json:"tzdata,omitempty"`
	Started      time.Time  `json:"started_at"`
	Clock        time.Time  `json:"clock"`
	Leap         float64    `json:"clock_leap_seconds,omitempty"` // that expiry does not follow yet
	NotReady     string     `json:"not_ready,omitempty"`          // why it cannot serve
	Lagging      bool       `json:"lagging,omitempty"`            // NotReady is about the catalog's log
	Raft         string     `json:"raft"`                         // Leader, Follower, Candidate, Shutdown
	Leader       string     `json:"leader,omitempty"`             // as seen by this node
	Term         uint64     `json:"term"`
	LastLog      uint64     `json:"last_log"`
	Committed    uint64     `json:"committed"`
	Applied      uint64     `json:"applied"`
	CatalogIndex uint64     `json:"catalog_index"`
	Epoch        uint64     `json:"epoch"`
	Held         *DiskUsage `json:"held,omitempty"` // on its disk
	Files        Files      `json:"copies"`
	Cold         *Cold      `json:"cold,omitempty"`
	Disk         *Disk      `json:"disk,omitempty"`
	Workload     *Workload  `json:"workload,omitempty"`
	Certificate  *time.Time `json:"certificate_until,omitempty"`
	Mirror       *Mirror    `json:"mirror,omitempty"`
	LastBackup   *time.Time `json:"last_backup_at,omitempty"`

	MaxLevel catalog.Level `json:"max_format_level,omitempty"` // the highest that its release supports

	Lost []loss.Delivery `json:"lost,omitempty"` // with files that are assigned here but exist nowhere

	Failures []loop.Failure `json:"background_failures,omitempty"`
}

// wireReport is the versioned wire format of a Report.
type wireReport struct {
	Format int `json:"format"`
	Report
}

// Report describes this node.
func (a *Admin) Report() *Report {
	st := a.cfg.Catalog.Status()
	r := &Report{
		Version:      a.cfg.Version,
		TZData:       timezone.Version(),
		MaxLevel:     catalog.MaxLevel,
		Started:      a.started,
		Clock:        time.Now().UTC(),
		Raft:         st.State,
		Leader:       st.LeaderID,
		Term:         st.Term,
		LastLog:      st.LastLog,
		Committed:    st.Committed,
		Applied:      st.Applied,
		CatalogIndex: st.Index,
		Epoch:        st.Epoch,
	}
	if err := a.cfg.Ready(); err != nil {
		r.NotReady, r.Lagging = err.Error(), errors.Is(err, consensus.ErrLagging)
	}

	if a.cfg.Copies != nil {
		st := a.cfg.Copies.Status()
		r.Files = Files{Missing: st.Missing, Surplus: st.Surplus, Error: st.LastError}
	}
	if a.cfg.FillReport != nil {
		a.cfg.FillReport(r)
	}
	r.Failures = a.failures(r)
	return r
}

func (a *Admin) serveReport(w http.ResponseWriter, _ *http.Request) error {
	w.Header().Set("Content-Type", "application/json")
	return json.NewEncoder(w).Encode(wireReport{reportFormat, *a.Report()})
}

// reportResult is the outcome of fetching one node's report.
type reportResult struct {
	report *Report
	err    error
	skew   time.Duration // positive if the node's clock is ahead
}

// fetchReports fetches the nodes' reports concurrently.
func (a *Admin) fetchReports(ctx context.Context, nodes []string) map[string]reportResult {
	out, mu, wg := map[string]reportResult{}, sync.Mutex{}, sync.WaitGroup{}
	for _, node := range nodes {
		wg.Go(func() {
			got := a.fetchReport(ctx, node)
			mu.Lock()
			defer mu.Unlock()
			out[node] = got
		})
	}
	wg.Wait()
	return out
}

func (a *Admin) fetchReport(ctx context.Context, node string) reportResult {
	if node == a.cfg.Node {
		return reportResult{report: a.Report()}
	}
	if a.cfg.Call == nil {
		return reportResult{
			err: errs.New(errs.Unavailable, "alone", "this node was started without certificates and reaches no other").
				WithHint("start it with --certs DIR"),
		}
	}

	ctx, cancel := context.WithTimeout(ctx, a.Timeout(node))
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, reportPath, nil)
	if err != nil {
		return reportResult{err: fmt.Errorf("make the request: %w", err)}
	}

	sent := time.Now()
	resp, err := a.cfg.Call.Call(ctx, node, r)
	if err != nil {
		return reportResult{err: err}
	}
	defer resp.Body.Close()

	var got wireReport
	if err := json.NewDecoder(resp.Body).Decode(&got); err != nil {
		return reportResult{err: errs.New(errs.Unavailable, "bad-answer", "read the report of node %s: %w", node, err)}
	}
	if got.Format < reportFormat {
		return reportResult{
			err: errs.New(errs.Unavailable, "bad-answer", "node %s reports in format %d, which is unsupported",
				node, got.Format),
		}
	}

	skew := skewOf(got.Clock, sent, time.Now())
	return reportResult{report: &got.Report, skew: skew}
}

// skewOf returns the smallest skew consistent with a remote clock having been read between from and to.
func skewOf(clock, from, to time.Time) time.Duration {
	switch {
	case clock.Before(from):
		return clock.Sub(from)
	case clock.After(to):
		return clock.Sub(to)
	}
	return 0
}
