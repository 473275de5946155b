package scatter

import (
	"github.com/assaydb/assay/planner/fragment"
)

// finishReading frees what only the tasks of this stage needed, once they have all ended. mayRerun says that the stage
// left buffers, so that a task will run again if one of them is lost.
func (r *stageRun) finishReading(mayRerun bool) {
	r.releaseJoinTables()
	for _, in := range fragment.Find[*fragment.Receive](r.f.Root) {
		r.q.exchangeFor(in.Stage).finishReader(in.Stage, mayRerun)
	}
}

func (r *stageRun) releaseJoinTables() {
	if len(r.q.broadcastsOf(r.f)) > 0 {
		r.q.releaseEverywhere(JoinTables, r.f.Stage)
	}
}

// readersOf returns the numbers under which a stage is received: its aliases, or else its own.
func (q *queryRun) readersOf(stage int) map[int]bool {
	readers := map[int]bool{}
	for alias, origin := range q.plan.Shared {
		if origin == stage {
			readers[alias] = true
		}
	}
	if len(readers) == 0 {
		readers[stage] = true
	}
	return readers
}

// finishReader frees the stage's buffers after its last reader. If a failure brings them back, they stay until the
// query ends, so that the next failure does not recompute the whole stage again.
func (ex *exchangeStage) finishReader(reader int, mayRerun bool) {
	ex.mu.Lock()
	defer ex.mu.Unlock()
	if mayRerun && !ex.q.isDistributed(ex.f) {
		return // a stage on the coordinator has consumed its inputs, and cannot be recomputed
	}
	wasLast := len(ex.readers) == 1 && ex.readers[reader]
	delete(ex.readers, reader)
	if !wasLast {
		return
	}

	for _, o := range ex.outputs {
		o.drop()
	}
	ex.q.releaseEverywhere(Buffers, ex.f.Stage)
}
