package catalog

import (
	"errors"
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
	// LevelKinds adds what release c01a61c does not know, such as inboxes in the catalog.
	LevelKinds

	// MaxLevel is the highest level that this release supports.
	MaxLevel = LevelKinds
)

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
	if to == LevelUsers { // release 4f39800 must be able to apply it, and any record implies this level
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

func (s *Snapshot) hasRetypes() bool {
	isRetype := func(c Change) bool { return c.Kind == RetypeKind }
	for _, t := range s.Tables() {
		if slices.ContainsFunc(s.Changes(t.ID), isRetype) {
			return true
		}
	}
	return false
}

// ErrOlderMember is wrapped by a refusal to raise the level if a member has answered that it supports too low a one.
var ErrOlderMember = errors.New("runs an older release")

const codeTooOld = "release-too-old"

// ErrLevelUnsupported reports that something, such as "the cluster", is at a level above MaxLevel.
func ErrLevelUnsupported(what string, level Level) error {
	return errTooOld("%s needs format level %d, and this release supports up to %d", what, level, MaxLevel)
}

// errTooOld is not of kind Corrupt, because what is corrupt gets set aside and replaced.
func errTooOld(format string, args ...any) error {
	return errs.New(errs.Conflict, codeTooOld, "upgrade this node: "+format, args...).
		WithHint("install the newest release that has run in this cluster; the data is intact")
}

// NeedsUpgrade reports whether err means that only a later release can go on.
func NeedsUpgrade(err error) bool {
	e := errs.As(err)
	return e != nil && e.Code == codeTooOld
}
