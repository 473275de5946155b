package repair

import (
	"time"

	"github.com/assaydb/assay/storage"
)

// Amount counts files, segments and side files alike.
type Amount struct {
	Files int64 `json:"files"`
	Bytes int64 `json:"bytes"`
}

func (a amount) public() Amount { return Amount{a.files, a.bytes} }

// Status is this node's repair progress.
type Status struct {
	Index     uint64    `json:"catalog_index"` // reconciled up to this index
	Missing   Amount    `json:"lacking"`       // replicas to fetch, except lost ones
	Surplus   Amount    `json:"extra"`         // surplus replicas
	Evictable int64     `json:"bytes_to_drop"` // surplus bytes beyond the cache size
	Fetched   Amount    `json:"fetched"`       // since the start
	Dropped   Amount    `json:"dropped"`
	Refused   int64     `json:"refused"` // corrupt replicas received
	LastError string    `json:"last_error,omitempty"`
	ErrorAt   time.Time `json:"last_error_at,omitzero"`
}

// Status returns the pending and completed work.
func (r *Repair) Status() Status {
	m := &r.stats
	st := Status{
		Missing: r.replicas.fetchable().public(),
		Surplus: r.replicas.total(surplus).public(),
		Fetched: Amount{m.fetched.Load(), m.fetchedBytes.Load()},
		Dropped: Amount{m.dropped.Load(), m.droppedBytes.Load()},
		Refused: m.refused.Load(),
	}
	st.Index = r.replicas.reconciledIndex()
	st.Evictable = max(0, st.Surplus.Bytes-max(r.cacheLimit(), 0))
	r.retry.Lock()
	defer r.retry.Unlock()

	if r.retry.last != nil && st.Missing.Files > 0 {
		st.LastError, st.ErrorAt = r.retry.last.Error(), r.retry.at
	}
	return st
}

// Lost returns the files that are assigned to this node but were found on no member and not in the mirror. The search
// continues, since a node that has them may join.
func (r *Repair) Lost() []storage.Replica { return r.replicas.listLost() }

// Member summarizes a member's last report.
type Member struct {
	Node     string `json:"node"`
	Alive    bool   `json:"alive"`
	Reported bool   `json:"heard"`         // it has reported since this node started
	Index    uint64 `json:"catalog_index"` // reconciled up to this index
	Missing  Amount `json:"lacking"`
	Surplus  Amount `json:"extra"`
	Free     int64  `json:"bytes_free"` // -1 if unknown
}

// Members returns the last known state of every member. Repair is complete when none has missing replicas.
func (r *Repair) Members() []Member {
	var out []Member
	for _, m := range r.rules.Load().members {
		if m.ID == r.cfg.Node {
			st := r.Status()
			out = append(out, Member{m.ID, true, true, st.Index, st.Missing, st.Surplus, r.cfg.Free()})
			continue
		}

		line := Member{Node: m.ID, Alive: r.alive(m.ID), Free: -1}
		r.peers.mu.RLock()
		if o := r.peers.byNode[m.ID]; o != nil {
			line.Reported, line.Index, line.Free = true, o.index, o.free
			line.Missing, line.Surplus = o.missing.public(), o.surplus.public()
		}
		r.peers.mu.RUnlock()
		out = append(out, line)
	}
	return out
}
