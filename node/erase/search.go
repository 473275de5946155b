package erase

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"runtime"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/assaydb/assay/ingest/exclude"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Peers lets the nodes that store segments search them. The leader would otherwise fetch every file of the table.
type Peers struct {
	Live    func() []string // the other nodes that answer
	Holders func(segment schema.ID) []string
	Call    func(ctx context.Context, node string, r *http.Request) (*http.Response, error)
}

const (
	// SearchPath is where the peer port serves [Eraser.ServeSearch].
	SearchPath = "/erasure/search"

	segmentsPerSearch = 256
	searchTimeout     = 10 * time.Minute // after which this node searches instead
	maxSearchBytes    = 1 << 30
)

// search asks which of some segments hold listed people.
type search struct {
	List     *erasure.List   `json:"list"`
	Index    uint64          `json:"index"`    // at which the catalog has the segments
	Readings []*schema.Table `json:"readings"` // see readingsOf
	// Entries has the delivery or compaction of each segment.
	Entries map[schema.ID]schema.ID `json:"entries"`
}

// outcome is the answer for one segment.
type outcome struct {
	exclude.Hits
	Unreadable bool `json:"unreadable,omitempty"` // there is no intact copy
}

// readingsOf returns the table, followed by the earlier definitions in which another column was its subject. A retype
// replaces the column, and retired segments have only the old one.
func readingsOf(snap *catalog.Snapshot, t *schema.Table) []*schema.Table {
	readings, later := []*schema.Table{t}, t
	for _, def := range snap.Definitions(t.ID) {
		earlier, ok := withSubjectOf(def, later)
		if !ok {
			break
		}
		if earlier.Subject != later.Subject {
			readings = append(readings, earlier)
		}
		later = earlier
	}
	return readings
}

// withSubjectOf returns a definition with the subject of a later one, if it has that column under its ID or name.
func withSubjectOf(def, later *schema.Table) (*schema.Table, bool) {
	out := *def
	out.Subject = later.Subject
	for _, id := range []*uint32{&out.Subject.Column, &out.Subject.SourceColumn} {
		if *id != 0 {
			*id = findColumn(def, *id, later.Columns[later.ColumnByID(*id)].Name)
		}
	}
	return &out, out.HasSubject()
}

// findColumn returns the ID of the column with an ID, or else with a name, or else 0.
func findColumn(t *schema.Table, id uint32, name string) uint32 {
	if t.ColumnByID(id) >= 0 {
		return id
	}
	if i := t.Column(name); i >= 0 {
		return t.Columns[i].ID
	}
	return 0
}

// searchAll searches segments where they are stored, and adds the outcomes to s.segments.
func (s *survey) searchAll(ctx context.Context, snap *catalog.Snapshot, t *schema.Table, all []storage.Replica) error {
	byNode := map[string][]storage.Replica{}
	holder := s.eraser.holderFunc()
	for _, r := range all {
		node := holder(r)
		byNode[node] = append(byNode[node], r)
	}

	var mu sync.Mutex
	readings := readingsOf(snap, t)
	nodes, ctx := errgroup.WithContext(ctx)
	for node, replicas := range byNode {
		nodes.Go(func() error {
			for chunk := range slices.Chunk(replicas, segmentsPerSearch) {
				req := &search{List: s.list, Index: snap.Index(), Readings: readings}
				req.Entries = map[schema.ID]schema.ID{}
				for _, r := range chunk {
					req.Entries[r.Segment] = r.Delivery
				}
				found, err := s.eraser.searchOn(ctx, snap, node, req)
				if err != nil {
					return err
				}

				mu.Lock()
				for id := range req.Entries {
					s.segments[id] = found[id]
				}
				mu.Unlock()
			}
			return nil
		})
	}
	return nodes.Wait()
}

// holderFunc returns a function that names the peer that should search a segment, or "" for this node.
func (e *Eraser) holderFunc() func(storage.Replica) string {
	if e.cfg.Peers == nil {
		return func(storage.Replica) string { return "" }
	}
	live := e.cfg.Peers.Live()
	return func(r storage.Replica) string {
		for _, node := range e.cfg.Peers.Holders(r.Segment) {
			if node == e.cfg.Node {
				break
			}
			if slices.Contains(live, node) {
				return node
			}
		}
		return ""
	}
}

func (e *Eraser) searchOn(
	ctx context.Context, snap *catalog.Snapshot, node string, req *search,
) (map[schema.ID]*outcome, error) {
	if node != "" {
		found, err := e.askPeer(ctx, node, req)
		if err == nil {
			return found, nil
		}
		e.cfg.Logger.Debug("a peer did not search its segments", "peer", node, "error", err)
	}
	return e.searchHere(ctx, snap, req)
}

func (e *Eraser) askPeer(ctx context.Context, node string, req *search) (found map[schema.ID]*outcome, _ error) {
	ctx, cancel := context.WithTimeout(ctx, searchTimeout)
	defer cancel()
	body, err := json.Marshal(req)
	if err != nil {
		return nil, err
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, SearchPath, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}

	resp, err := e.cfg.Peers.Call(ctx, node, r)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	err = json.NewDecoder(resp.Body).Decode(&found)
	return found, err
}

// ServeSearch searches segments for another node.
func (e *Eraser) ServeSearch(w http.ResponseWriter, r *http.Request) error {
	var req search
	if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxSearchBytes)).Decode(&req); err != nil {
		return err
	}
	if err := e.cfg.Catalog.WaitIndex(r.Context(), req.Index); err != nil {
		return err
	}
	found, err := e.searchHere(r.Context(), e.cfg.Catalog.Snapshot(), &req)
	if err != nil {
		return err
	}
	return json.NewEncoder(w).Encode(found)
}

// searchHere returns the outcomes of the segments in which there is anything to report.
func (e *Eraser) searchHere(ctx context.Context, snap *catalog.Snapshot, req *search) (map[schema.ID]*outcome, error) {
	var segments []schema.Segment
	listed := map[schema.ID]bool{}
	for _, entry := range req.Entries {
		if listed[entry] {
			continue
		}
		listed[entry] = true
		for seg := range snap.SegmentsOf(entry) {
			if req.Entries[seg.ID] == entry {
				segments = append(segments, *seg)
			}
		}
	}
	if len(segments) != len(req.Entries) { // their rows may live on in a segment that the caller has not seen
		return nil, errs.New(errs.Conflict, "rows-changed", "some segments were purged during the search")
	}

	outcomes := make([]*outcome, len(segments))
	readers, ctx := errgroup.WithContext(ctx)
	readers.SetLimit(max(2, runtime.GOMAXPROCS(0)/2))
	for i, seg := range segments {
		readers.Go(func() (err error) {
			outcomes[i], err = e.searchSegment(ctx, req.List, req.Readings, seg)
			return err
		})
	}
	err := readers.Wait()

	found := map[schema.ID]*outcome{}
	for i, o := range outcomes {
		if o != nil {
			found[segments[i].ID] = o
		}
	}
	return found, err
}

// searchSegment returns nil if there is nothing to report.
func (e *Eraser) searchSegment(
	ctx context.Context, list *erasure.List, readings []*schema.Table, seg schema.Segment,
) (*outcome, error) {
	o := &outcome{}
	for _, t := range slices.Backward(readings) {
		o.Nameless = nil // only today's column counts
		err := o.Search(ctx, e.cfg.Store, list, t, seg)
		if o.Unreadable = loss.Confirmed(err); o.Unreadable {
			return o, nil
		} else if err != nil {
			return nil, err
		}
	}
	if len(o.Rows)+len(o.Unattributed)+len(o.Nameless)+len(o.Elsewhere) == 0 {
		return nil, nil
	}
	return o, nil
}
