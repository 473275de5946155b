package repair

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// confirmBatch is the maximum number of files per confirmation request. A node with 140,000 replicas and 99 peers
// confirms its drain in 14,000 small requests, which is little beside copying them.
const confirmBatch = 1000

// confirmItem identifies a file in a confirmation request.
type confirmItem struct {
	Table    uint32    `json:"table"`
	Delivery schema.ID `json:"delivery"`
	Segment  schema.ID `json:"segment,omitzero"`
	File     string    `json:"file,omitempty"`
	Bytes    int64     `json:"bytes"`
}

// serveConfirm reports, for each file, whether this node has it at full length and will retain it.
func (r *Repair) serveConfirm(w http.ResponseWriter, req *http.Request) error {
	var items []confirmItem
	if err := json.NewDecoder(http.MaxBytesReader(w, req.Body, confirmBatch*1000)).Decode(&items); err != nil {
		return errs.New(errs.Invalid, "bad-question", "the list of files cannot be read: %w", err)
	}
	retained := make([]bool, len(items))
	for i, a := range items {
		c := storage.Replica{Table: a.Table, Delivery: a.Delivery, Segment: a.Segment, File: a.File, Bytes: a.Bytes}
		retained[i] = r.replicas.retains(&c) && r.cfg.Store.HasReplica(c)
	}
	return writeJSON(w, retained)
}

// confirmWith asks a node which of the files it retains.
func (r *Repair) confirmWith(ctx context.Context, node string, files []storage.Replica) ([]bool, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	items := make([]confirmItem, len(files))
	for i, c := range files {
		items[i] = confirmItem{c.Table, c.Delivery, c.Segment, c.File, c.Bytes}
	}

	body, err := json.Marshal(items)
	if err != nil {
		return nil, fmt.Errorf("ask node %s: %w", node, err)
	}

	var retained []bool
	if err := r.callJSON(ctx, node, http.MethodPost, confirmPath, bytes.NewReader(body), &retained); err != nil {
		return nil, err
	}
	if len(retained) != len(files) {
		return nil, errs.New(errs.Unavailable, "bad-answer", "node %s responded for %d of %d files",
			node, len(retained), len(files))
	}
	return retained, nil
}

// countConfirmed counts the peers that retain each file. On error the counts are lower bounds.
func (r *Repair) countConfirmed(ctx context.Context, place rule, files []storage.Replica) ([]int, error) {
	count := make([]int, len(files))
	ask := map[string][]int{} // indexes into files, by node
	var holders []string
	for i := range files {
		holders = place.Holders(files[i].PlacementKey(), holders[:0])
		for _, node := range holders {
			if node != r.cfg.Node {
				ask[node] = append(ask[node], i)
			}
		}
	}

	var failed error
	for node, places := range ask {
		for len(places) > 0 {
			chunk := places[:min(len(places), confirmBatch)]
			places = places[len(chunk):]
			batch := make([]storage.Replica, len(chunk))
			for k, i := range chunk {
				batch[k] = files[i]
			}

			confirmed, err := r.confirmWith(ctx, node, batch)
			if err != nil {
				failed = err
				break
			}

			for k, yes := range confirmed {
				if yes {
					count[chunk[k]]++
				}
			}
		}
	}
	return count, failed
}
