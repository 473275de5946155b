package errcode

import (
	"slices"

	"github.com/assaydb/assay/storage/errs"
)

// The values of errs.Error.Code. docs/errors.md has their messages.
const (
	AmbiguousFile        = "ambiguous-file"
	BadJSON              = "bad-json"
	BadToken             = "bad-token"
	BadWidening          = "bad-widening"
	ChangeExists         = "change-exists"
	ChangeReverted       = "change-reverted"
	DefinitionChanged    = "definition-changed"
	DefinitionExists     = "definition-exists"
	HashCompared         = "hash-compared"
	IdempotencyKeyReused = "idempotency-key-reused"
	MemoryLimitExceeded  = "memory-limit-exceeded"
	NoColumn             = "no-column"
	NoLeader             = "no-leader"
	NoMeasure            = "no-measure"
	NoRoute              = "no-route"
	NoToken              = "no-token"
	NodeSilent           = "node-silent"
	NodeUnreachable      = "node-unreachable"
	NotGrouped           = "not-grouped"
	OutcomeUnknown       = "outcome-unknown"
	ReadOnly             = "read-only"
	RecordsChanged       = "records-changed"
	RetentionUnconfirmed = "retention-unconfirmed"
	RowLimitExceeded     = "row-limit-exceeded"
	RowsChanged          = "rows-changed"
	RunTakenOver         = "run-taken-over"
	ScanLimitExceeded    = "scan-limit-exceeded"
	SettingsChanged      = "settings-changed"
	SlotTaken            = "slot-taken"
	StaleLoad            = "stale-load"
	StatementTooLong     = "statement-too-long"
	StudyAmbiguous       = "study-ambiguous"
	StudyEnded           = "study-ended"
	SummaryChanged       = "summary-changed"
	SyntaxError          = "syntax-error"
	TableChanged         = "table-changed"
	TableIDTaken         = "table-id-taken"
	UpgradeWaiting       = "upgrade-waiting"
	ViewRecursion        = "view-recursion"
	WrongNode            = "wrong-node"
)

// Is reports whether the outermost classified error in err's chain has one of the codes.
func Is(err error, codes ...string) bool {
	e := errs.As(err)
	return e != nil && slices.Contains(codes, e.Code)
}
