package rewrite

import (
	"context"
	"io"

	"github.com/assaydb/assay/ingest/roster"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/schema"
)

// Config configures a Rewriter.
type Config struct {
	Writer    *write.Writer
	Committer *txn.Committer
	Pieces    *pieces.Runner
	Disk      Disk // optional
	// RunPlan computes a part of a statement's rows. It is needed if a statement has a pieces.Query.
	RunPlan pieces.PlanRunner
	// CutParts divides the rows of a materialized view that has so many columns.
	CutParts func(rows storage.Stream, width int) SummaryParts
	// LoadRejects loads a file with rejected lines of a delivery as its correction, and commits it into tx.
	LoadRejects func(ctx context.Context, tx *txn.Tx, table string, delivery schema.ID, file io.Reader) error
}

// Disk tells what this node stores and has room for; *storage.Store implements it.
type Disk interface {
	HasReplica(storage.Replica) bool
	SpareBytes() (bytes int64, known bool)
}

// Rewriter changes stored rows, with the rights of each context's access.Principal. It is safe for concurrent use.
type Rewriter struct {
	cfg    Config
	writer *write.Writer
	steps  steps

	spellings roster.SpellingsCache
}

// steps are the kinds of piece that a node runs for a job.
type steps struct {
	insert    *pieces.Step[insertTask, write.Output]
	version   *pieces.Step[versionTask, write.Output]
	describe  *pieces.Step[describeTask, write.Output]
	examine   *pieces.Step[retypeTask, examined]
	refresh   *pieces.Step[refreshTask, refreshed]
	patch     *pieces.Step[patchTask, []swapped]
	patchRows *pieces.Step[patchTask, []swapped]
	sortRoom  *pieces.Step[catalog.TableText, struct{}]
	sideFiles *pieces.Step[sideFilesTask, catalog.Patch]
}

// The kinds of the Rewriter's jobs, besides txn.StatementJob.
const (
	RetypeJob  = "retype"
	RefreshJob = "refresh"
	FilterJob  = "subject-filter"
	SortJob    = "sort"
)

// maxAttempts bounds how often a step is repeated because another commit came first.
const maxAttempts = 4

// New returns a Rewriter, and registers its steps and jobs with cfg.Pieces.
func New(cfg Config) *Rewriter {
	rw := &Rewriter{cfg: cfg, writer: cfg.Writer}
	rw.steps = steps{
		insert:    pieces.NewStep(cfg.Pieces, "insert-rows", rw.insertPiece),
		version:   pieces.NewStep(cfg.Pieces, "patch-version", rw.versionPiece),
		describe:  pieces.NewStep(cfg.Pieces, "describe-version", rw.describeVersion),
		examine:   pieces.NewStep(cfg.Pieces, "examine-column", rw.examinePiece),
		refresh:   pieces.NewStep(cfg.Pieces, "refresh-period", rw.refreshPiece),
		patch:     pieces.NewStep(cfg.Pieces, "patch-segments", rw.patchPiece),
		patchRows: pieces.NewStep(cfg.Pieces, "patch-rows", rw.patchPiece),
		sortRoom:  pieces.NewStep(cfg.Pieces, "check-room-to-sort", rw.sortRoomPiece),
		sideFiles: pieces.NewStep(cfg.Pieces, "settle-entry", rw.sideFilesPiece),
	}
	cfg.Pieces.Define(RetypeJob, rw.driveRetype)
	cfg.Pieces.Define(FilterJob, rw.driveFilters)
	cfg.Pieces.Define(SortJob, rw.driveSort)
	return rw
}

// CanBePlannedAgain reports whether a change has failed only because another came first.
func CanBePlannedAgain(err error) bool {
	return errcode.Is(err, errcode.RowsChanged, errcode.TableChanged, errcode.ChangeExists)
}
