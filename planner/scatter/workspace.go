package scatter

import (
	"sync"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/operator/join"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// Exchange buffers spill cheaply and operators do not, so the buffers get the smaller part of a query's memory.
const bufferMemoryDivisor = 4

// workspace is what one query holds on this node. It lives for as long as a lease or a running fragment refers to it.
type workspace struct {
	local *Local
	id    schema.ID
	users int // guarded by local.mu

	memory       *operator.Grant // for all fragments, buffers and join tables together
	bufferMemory *operator.Grant

	mu      sync.Mutex
	buffers map[int]map[schema.ID]*exchangeBuffer // by the stage that wrote them
	tables  map[int]*join.SharedTables            // by the stage that probes them
}

// openWorkspace returns the workspace with an ID, and creates it if necessary. The caller must close it once.
func (l *Local) openWorkspace(id schema.ID, memoryLimit int64) *workspace {
	l.mu.Lock()
	defer l.mu.Unlock()
	w := l.workspaces[id]
	if w == nil {
		memory := l.env.Memory.Child(memoryLimit)
		w = &workspace{
			local:        l,
			id:           id,
			memory:       memory,
			bufferMemory: memory.Child(memory.Limit() / bufferMemoryDivisor),
			buffers:      map[int]map[schema.ID]*exchangeBuffer{},
			tables:       map[int]*join.SharedTables{},
		}
		if l.env.Debug.SpillAlways {
			w.bufferMemory = memory.Child(1)
		}
		l.workspaces[id] = w
	}
	w.users++
	return w
}

// env returns the node's resources, with the query's memory.
func (w *workspace) env() operator.Env {
	env := w.local.env
	env.Memory = w.memory
	return env
}

func (w *workspace) newBuffer(fields []batch.Field, to fragment.Distribution) *exchangeBuffer {
	return &exchangeBuffer{
		fields:     fields,
		keys:       to.Keys,
		byNumber:   to.ByNumber,
		partitions: max(to.Parts, 1),
		grant:      w.bufferMemory,
		dir:        w.local.env.TempDir,
		reserve:    w.local.env.DiskReserve,
	}
}

// publishBuffer takes over a complete buffer and lets other fragments read it.
func (w *workspace) publishBuffer(stage int, id schema.ID, buf *exchangeBuffer) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.buffers[stage] == nil {
		w.buffers[stage] = map[schema.ID]*exchangeBuffer{}
	}
	w.buffers[stage][id] = buf
	w.local.buffers.register(id, buf)
}

// sharedTables returns the join tables that the tasks of a fragment's stage share, or nil.
func (w *workspace) sharedTables(f *fragment.Fragment) *join.SharedTables {
	if len(f.Broadcasts) == 0 {
		return nil
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.tables[f.Stage] == nil {
		w.tables[f.Stage] = join.NewSharedTables(w.memory, f.Broadcasts)
	}
	return w.tables[f.Stage]
}

// Release implements Lease.
func (w *workspace) Release(what Resource, stage int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch what {
	case Buffers:
		w.releaseBuffers(stage)
	case JoinTables:
		w.tables[stage].Release()
		delete(w.tables, stage)
	}
}

func (w *workspace) releaseBuffers(stage int) {
	for id, buf := range w.buffers[stage] {
		w.local.buffers.unregister(id)
		if err := buf.release(); err != nil && w.local.env.Logger != nil {
			w.local.env.Logger.Warn("cannot remove the spill file of an exchange buffer", "error", err)
		}
	}
	delete(w.buffers, stage)
}

// Broken implements Lease.
func (w *workspace) Broken() bool { return false }

// Close implements Lease. The last user frees everything.
func (w *workspace) Close() {
	w.local.mu.Lock()
	w.users--
	unused := w.users == 0
	if unused {
		delete(w.local.workspaces, w.id)
	}
	w.local.mu.Unlock()
	if !unused {
		return
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	for stage := range w.buffers {
		w.releaseBuffers(stage)
	}
	for _, tables := range w.tables {
		tables.Release()
	}
}
