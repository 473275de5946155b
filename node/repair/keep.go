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

// keepMost is how many files one call asks about.
const keepMost = 1000

// question asks whether a file is on a node to stay.
type question struct {
	Table    uint32    `json:"table"`
	Delivery schema.ID `json:"delivery"`
	Segment  schema.ID `json:"segment,omitzero"`
	File     string    `json:"file,omitempty"`
	Bytes    int64     `json:"bytes"`
}

// serveKeep answers for each file whether it is here, in full length, and to stay.
func (r *Repair) serveKeep(w http.ResponseWriter, q *http.Request) error {
	var asked []question
	if err := json.NewDecoder(http.MaxBytesReader(w, q.Body, keepMost*1000)).Decode(&asked); err != nil {
		return errs.New(errs.Invalid, "bad-question", "the list of files cannot be read: %w", err)
	}
	answer := make([]bool, len(asked))
	for i, a := range asked {
		c := storage.Replica{Table: a.Table, Delivery: a.Delivery, Segment: a.Segment, File: a.File, Bytes: a.Bytes}
		answer[i] = r.book.keeps(&c) && r.cfg.Store.HasReplica(c)
	}
	return writeJSON(w, answer)
}

// keptBy asks a node which of some files it has to stay. Nothing is assumed of one that does not answer.
func (r *Repair) keptBy(ctx context.Context, node string, files []storage.Replica) ([]bool, error) {
	ctx, cancel := context.WithTimeout(ctx, callPatience)
	defer cancel()
	asked := make([]question, len(files))
	for i, c := range files {
		asked[i] = question{c.Table, c.Delivery, c.Segment, c.File, c.Bytes}
	}
	body, err := json.Marshal(asked)
	if err != nil {
		return nil, fmt.Errorf("ask node %s: %w", node, err)
	}
	var answer []bool
	if err := r.askJSON(ctx, node, http.MethodPost, keepPath, bytes.NewReader(body), &answer); err != nil {
		return nil, err
	}
	if len(answer) != len(files) {
		return nil, errs.New(errs.Unavailable, "bad-answer", "node %s answers for %d of %d files", node, len(answer), len(files))
	}
	return answer, nil
}

// keptElsewhere counts, for each file, the other nodes that have it to stay.
func (r *Repair) keptElsewhere(ctx context.Context, place rule, files []storage.Replica) ([]int, error) {
	count := make([]int, len(files))
	ask := map[string][]int{} // by node: places in files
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
			some := places[:min(len(places), keepMost)]
			places = places[len(some):]
			batch := make([]storage.Replica, len(some))
			for k, i := range some {
				batch[k] = files[i]
			}
			kept, err := r.keptBy(ctx, node, batch)
			if err != nil {
				failed = err
				break
			}
			for k, yes := range kept {
				if yes {
					count[some[k]]++
				}
			}
		}
	}
	return count, failed
}
