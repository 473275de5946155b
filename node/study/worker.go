package study

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/raft/tableid"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/schema"
)

const (
	// maxAttempts bounds how often a task goes on after a conflict or an outage. A restart does not count.
	maxAttempts = 10
	retryPause  = time.Second
	// commitTimeout bounds the steps that a cancellation must not interrupt.
	commitTimeout = time.Minute
)

// worker runs one task. Every attempt checks the caller's rights anew, and skips what an earlier one has finished.
type worker struct {
	Studies
	task  Task
	job   *pieces.Run // nil within a request
	state checkpoint
	stage pieces.Stage
}

// checkpoint is what a job needs to go on after a restart, or to clear up.
type checkpoint struct {
	// Tables has the tables that it has made or is making, by the name that was asked for.
	Tables map[string]access.Ref `json:"tables,omitempty"`
	Former access.Ref            `json:"former,omitzero"` // the list of patients that an approval replaces

	Moment moment `json:"moment,omitzero"`
}

func (w *worker) run(ctx context.Context) (result any, err error) {
	for attempt := 1; ; attempt++ {
		result, err = w.attempt(ctx)
		if attempt == maxAttempts || !w.isTransient(err) || !loop.Sleep(ctx, retryPause) {
			break
		}
	}

	// A commit whose outcome is unknown may yet put the tables to use.
	if err == nil || !pieces.WillResume(ctx) && !errcode.Is(err, errcode.OutcomeUnknown) {
		w.dropUnused(ctx)
	}
	if err != nil {
		return nil, withoutSQL(err)
	}
	return result, nil
}

func (w *worker) attempt(ctx context.Context) (any, error) {
	w.stage = pieces.Stage{}
	switch w.task.Kind {
	case ReviewJob:
		return w.Review(ctx, w.task.Study)
	case CountJob:
		return nil, w.returnCount(ctx)
	case ApprovalJob:
		return nil, w.approve(ctx)
	default:
		return w.keep(ctx)
	}
}

// isTransient reports whether another attempt may succeed. A request leaves an outage to its client.
func (w *worker) isTransient(err error) bool {
	isOutage := errs.Is(err, errs.Unavailable) && w.job != nil
	return isOutage || errcode.Is(err, errcode.TableChanged, errcode.TableIDTaken, "table-exists", "rights-changed")
}

// beginStage reports the next of so many stages.
func (w *worker) beginStage(name string, total int) {
	next := pieces.Stage{Name: name, Total: int64(total)}
	if w.stage.Name != "" {
		next.Done = w.stage.Done + 1
	}
	w.stage = next
	w.job.SetStage(next)
}

// commit changes the study, unless it has changed since the task was accepted. Once begun, it ignores a cancellation,
// since dropUnused must know its outcome.
func (w *worker) commit(ctx context.Context, fn func(*change) error) error {
	if err := cmp.Or(ctx.Err(), w.job.Checkpoint(w.state)); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), commitTimeout)
	defer cancel()
	return w.update(ctx, w.task.Study, func(c *change) error {
		if err := w.task.checkUnchanged(c.opened); err != nil {
			return err
		}
		return fn(c)
	})
}

// createTable stores a query's rows, unless an earlier attempt has done so. The table gets another name if a member has
// taken this one.
func (w *worker) createTable(ctx context.Context, kind, name string, query planner.Request) (access.Ref, error) {
	ref := w.state.Tables[name]
	if _, made := w.liveTable(ref); made {
		return ref, nil
	}

	snap := w.Access.Catalog().Snapshot()
	if ref.ID == 0 || snap.TableIDTaken(ref.ID) { // otherwise it stays, since finished pieces have it in their files
		ref.ID = tableid.Spread(snap)
	}
	ref.Name = cmp.Or(ref.Name, name)
	if isNameTaken(snap, ref.Name, query.Moment) {
		ref.Name = name + "_" + suffix()
	}
	if w.state.Tables == nil {
		w.state.Tables = map[string]access.Ref{}
	}
	w.state.Tables[name] = ref
	if err := w.job.Checkpoint(w.state); err != nil {
		return ref, err
	}

	query.SQL = "CREATE " + kind + " " + ref.Name + " AS " + query.SQL
	query.TableID = ref.ID
	return ref, w.execute(ctx, &query)
}

// isNameTaken also looks at the catalog index at which a statement is planned, unless that is 0.
func isNameTaken(snap *catalog.Snapshot, name string, index uint64) bool {
	if then, err := snap.At(index); index != 0 && err == nil && isNameTaken(then, name, 0) {
		return true
	}
	_, isTable := snap.Table(name)
	_, isView := snap.View(name)
	return isTable || isView
}

func (w *worker) liveTable(ref access.Ref) (*schema.Table, bool) {
	t, ok := w.Access.Catalog().Snapshot().Table(ref.Name)
	return t, ok && t.ID == ref.ID
}

// isInUse reports whether a table is the study's list of patients, or a part of a finished extract.
func (w *worker) isInUse(ref access.Ref) bool {
	role := w.Access.Policy().StudyOf(w.task.database())
	if _, live := w.liveTable(ref); !live || role == nil {
		return false
	}
	_, isPart := role.Study.Extracts[ref.ID]
	return isPart || role.Study.Cohort.ID == ref.ID
}

// isCommitted reports whether an earlier attempt has stopped between its last commit and the end of the job.
func (w *worker) isCommitted() bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(w.state.Tables)), w.isInUse)
}

// dropUnused drops the tables of a task that has failed, and the list that an approval has replaced. It needs none of
// the caller's rights, which may be gone.
func (w *worker) dropUnused(ctx context.Context) {
	if len(w.state.Tables) == 0 && w.state.Former.ID == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), commitTimeout)
	defer cancel()
	if w.Access.Catalog().Barrier(ctx) != nil { // a stale catalog cannot tell what is in use
		return
	}
	for _, ref := range append(slices.Collect(maps.Values(w.state.Tables)), w.state.Former) {
		if _, live := w.liveTable(ref); live && !w.isInUse(ref) {
			w.dropTables(ctx, ref.Name)
		}
	}
}
