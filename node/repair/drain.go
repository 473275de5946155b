package repair

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"

	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
)

// Remaining counts a draining node's files that are not yet fully replicated elsewhere.
type Remaining struct {
	Amount
	Loads int    `json:"loads"`         // loads writing on the node
	Index uint64 `json:"catalog_index"` // reconciled up to this index

	Example string `json:"example,omitempty"` // one of the files, for the log
}

// None reports whether the node can leave.
func (m *Remaining) None() bool { return m.Files == 0 && m.Loads == 0 }

// Remaining returns a member's drain progress once it has applied index, the index of the drain command. It fails with
// Unavailable if the member is unreachable; see Plan for the files then at risk.
func (r *Repair) Remaining(ctx context.Context, node string, index uint64) (*Remaining, error) {
	if node == r.cfg.Node {
		return r.remaining(ctx, index)
	}
	m := &Remaining{}
	err := r.callJSON(ctx, node, http.MethodGet, fmt.Sprintf("%s?index=%d", remainingPath, index), nil, m)
	return m, err
}

func (r *Repair) serveRemaining(w http.ResponseWriter, req *http.Request) error {
	index, err := strconv.ParseUint(req.URL.Query().Get("index"), 10, 64)
	if err != nil {
		return errs.New(errs.Invalid, "bad-index", "%q is not a catalog index", req.URL.Query().Get("index"))
	}
	m, err := r.remaining(req.Context(), index)
	if err != nil {
		return err
	}
	return writeJSON(w, m)
}

// remaining counts surplus replicas that some holder still lacks. Peer reports may be stale, so a count of zero is
// confirmed with the holders file by file.
func (r *Repair) remaining(ctx context.Context, index uint64) (*Remaining, error) {
	if err := r.cfg.Catalog.WaitIndex(ctx, index); err != nil {
		return nil, err
	}

	m := &Remaining{Loads: r.cfg.Store.Drafts()}
	r.reconcile()
	files, _, _ := r.replicas.listSurplus(-1)
	// The index keeps such files until the next full reconciliation, but their holders will never fetch them.
	files = slices.DeleteFunc(files, func(c storage.Replica) bool { return !r.needsHolders(&c) })
	m.Index = r.replicas.reconciledIndex()
	place := r.rules.Load()
	for i := range files {
		if !r.peers.allHoldersHave(place, &files[i]) {
			m.add(&files[i])
		}
	}

	if m.Files > 0 {
		return m, nil
	}

	for len(files) > 0 {
		chunk := files[:min(len(files), confirmBatch)]
		files = files[len(chunk):]
		confirmed, err := r.countConfirmed(ctx, place.current(), chunk)
		if err != nil {
			return nil, err
		}
		for i := range chunk {
			if confirmed[i] < place.current().Replicas() {
				m.add(&chunk[i])
			}
		}
	}
	return m, nil
}

func (m *Remaining) add(c *storage.Replica) {
	if m.Files == 0 {
		m.Example = c.String()
	}
	m.Files++
	m.Bytes += c.Bytes
}
