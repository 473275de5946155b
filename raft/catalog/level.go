package catalog

import (
	"slices"
	"strconv"

	"github.com/assaydb/assay/raft/btree"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/wire"
)

// Level is a cluster's format level: it bounds what the nodes may write, and every member must support it. It only
// rises. A release that adds a command, a stored format or an access rule adds a level.
type Level uint8

// The values are stored and shown to operators.
const (
	// LevelBase is the format of release dd5cbab.
	LevelBase Level = 1 + iota
	// LevelUsers adds records (users, the audit log, saved queries), retypes and canonical periods: release 4f39800.
	LevelUsers
	// LevelFailClosed guarantees that no member skips a command or ignores an access rule that it does not know.
	LevelFailClosed
	// LevelKinds adds keys, jobs, protected tables and many kinds of records: release e1ae121c.
	LevelKinds
	// LevelFive adds second factors, sorted rewrites and the context of studies: release 4329467d.
	LevelFive
	// LevelSix adds provenance, rollups and ordered approvals: release 2e20d272.
	LevelSix
	// LevelSeven adds whatever release 2e20d272 would misread or ignore.
	LevelSeven

	// MinLevel is that of the last release. A node reads every level, but raises a lower one before it serves, so only
	// the state machine and the readers of stored data know the levels below.
	MinLevel = LevelSix
	// MaxLevel is the highest level that this release supports. What needs it is a command of its version, or a Kind
	// of that level. Proposing one raises the level, or fails with "upgrade-incomplete"; it has no substitute.
	MaxLevel = LevelSeven
)

// Covers reports whether l has everything that another level has.
func (l Level) Covers(other Level) bool { return l >= other }

// CommandVersion returns the latest command version of a level. From LevelUsers on, each level adds one version.
func (l Level) CommandVersion() int {
	if l <= LevelBase {
		return retypeVersion - 1
	}
	return recordsVersion + int(l-LevelUsers)
}

// SupportedLevel returns the highest level of a node that applies commands up to a version. Nodes exchange versions
// rather than levels because release 4f39800 knows only those.
func SupportedLevel(commandVersion int) Level {
	if commandVersion < recordsVersion {
		return LevelBase
	}
	return LevelUsers + Level(min(commandVersion, 255)-recordsVersion)
}

// RequiredLevel returns the level that an encoded command needs. It also works for commands of later releases.
func RequiredLevel(cmd []byte) Level {
	if len(cmd) == 0 || cmd[0] < retypeVersion {
		return LevelBase
	}
	return max(LevelUsers, SupportedLevel(int(cmd[0])))
}

const formatKind = "format"

// RaiseLevel returns the command that raises the level. The proposer must ensure that every member supports it.
func RaiseLevel(to Level) Command {
	if to == LevelUsers { // it is not stored; any record implies it
		return &WriteRecords{Put: []Record{{Kind: formatKind, Name: "level", Body: "2"}}}
	}
	return &raiseLevel{to}
}

// raiseLevel is encoded in the command version of its level, so it is the first command at which an older node stops.
type raiseLevel struct{ to Level }

func (*raiseLevel) kind() commandKind { return kindRaiseLevel }

func (c *raiseLevel) wire(w *wire.Codec) {
	wire.Uvarint(w, &c.to)
	if w.Reading() && c.to < LevelFailClosed {
		w.Failf("level %d is not stored", c.to)
	}
}

func (c *raiseLevel) apply(s *state) (Result, error) {
	if c.to > s.storedLevel() {
		s.advance(0)
		btree.Set(&s.documents.bodies, identityKey("level"), strconv.Itoa(int(c.to)))
	}
	return Result{}, nil
}

// storedLevel returns 0 below LevelFailClosed.
func (s *state) storedLevel() Level {
	text, ok := btree.Get(&s.documents.bodies, identityKey("level"))
	if !ok {
		return 0
	}
	level, _ := strconv.ParseUint(text, 10, 8)
	return Level(level)
}

// Level returns the format level. A historical snapshot shows the current one. The first two levels follow from the
// contents, because their releases stored none.
func (s *Snapshot) Level() Level {
	if level := s.state.storedLevel(); level != 0 {
		return level
	}
	if s.HasRecords() || s.state.head().hasRetypes() {
		return LevelUsers
	}
	return LevelBase
}

// ExcludesLastRelease reports whether the level has risen so far that no member can be of the last release. Work that
// must not raise the level by itself asks it before it stores what that release cannot read.
func (s *Snapshot) ExcludesLastRelease() bool { return s.Level().Covers(MaxLevel) }

func (s *Snapshot) hasRetypes() bool {
	isRetype := func(c Change) bool { return c.Kind == RetypeKind }
	for _, t := range s.Tables() {
		if slices.ContainsFunc(s.Edits(t.ID), isRetype) {
			return true
		}
	}
	return false
}

const codeTooOld = "release-too-old"

// ErrLevelUnsupported reports that something, such as "the cluster", is at a level above MaxLevel.
func ErrLevelUnsupported(what string, level Level) error {
	return errTooOld("%s needs format level %d, and this version supports up to %d", what, level, MaxLevel)
}

// errTooOld is not of kind Corrupt, because what is corrupt gets set aside and replaced.
func errTooOld(format string, args ...any) error {
	return errs.New(errs.Conflict, codeTooOld, "upgrade this node: "+format, args...).
		WithHint("install the newest version that has run in this cluster; the data is intact")
}

// NeedsUpgrade reports whether err means that only a later release can go on.
func NeedsUpgrade(err error) bool {
	e := errs.As(err)
	return e != nil && e.Code == codeTooOld
}
