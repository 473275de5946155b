package repair

import (
	"context"
	"fmt"
	"net/http"
	"strconv"

	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
)

// Remaining is what a node has that others do not have in enough copies: it must not leave before that is nothing.
type Remaining struct {
	Amount
	Loads int    `json:"loads"`         // that write on the node
	Index uint64 `json:"catalog_index"` // up to which this was looked at
}

// None reports whether the node can leave.
func (m *Remaining) None() bool { return m.Files == 0 && m.Loads == 0 }

// Remaining asks a member what is left to hand over, once it has seen the catalog up to an index: that of the command which had it drain. A node that
// does not answer gives Unavailable; what it alone had can only come back with it, or from the object store (see Plan).
func (r *Repair) Remaining(ctx context.Context, node string, index uint64) (*Remaining, error) {
	if node == r.cfg.Node {
		return r.remaining(ctx, index)
	}
	m := &Remaining{}
	err := r.askJSON(ctx, node, http.MethodGet, fmt.Sprintf("%s?index=%d", remainingPath, index), nil, m)
	return m, err
}

func (r *Repair) serveRemaining(w http.ResponseWriter, q *http.Request) error {
	index, err := strconv.ParseUint(q.URL.Query().Get("index"), 10, 64)
	if err != nil {
		return errs.New(errs.Invalid, "bad-index", "%q is no catalog index", q.URL.Query().Get("index"))
	}
	m, err := r.remaining(q.Context(), index)
	if err != nil {
		return err
	}
	return writeJSON(w, m)
}

// remaining counts what belongs elsewhere and is not there in enough copies. Others are asked, file by file, only when by what they told
// nothing is left: then the answer must be right.
func (r *Repair) remaining(ctx context.Context, index uint64) (*Remaining, error) {
	if err := r.cfg.Catalog.WaitIndex(ctx, index); err != nil {
		return nil, err
	}
	m := &Remaining{Loads: r.cfg.Store.Drafts()}
	r.compare()
	files, _, _ := r.book.spare(-1)
	m.Index = r.book.compared()
	place := r.rules.Load()
	for i := range files {
		if !r.enough(place, &files[i]) {
			m.add(&files[i])
		}
	}
	if m.Files > 0 {
		return m, nil
	}
	for len(files) > 0 {
		some := files[:min(len(files), keepMost)]
		files = files[len(some):]
		kept, err := r.keptElsewhere(ctx, place.now(), some)
		if err != nil {
			return nil, err
		}
		for i := range some {
			if kept[i] < place.now().Replicas() {
				m.add(&some[i])
			}
		}
	}
	return m, nil
}

func (m *Remaining) add(c *storage.Replica) {
	m.Files++
	m.Bytes += c.Bytes
}

// enough reports whether all members that should hold a file have it, by what they told.
func (r *Repair) enough(place *rules, c *storage.Replica) bool {
	key, id := c.Key(), c.PlacementKey()
	holders := place.now().Holders(id, nil)
	for _, node := range holders {
		if !r.others.has(place, node, key, id) {
			return false
		}
	}
	return len(holders) > 0
}
