package catalog

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/wire"
)

// A command is encoded as
//
//	version | kind | fields | XXH3-64 of the preceding bytes
//
// Each command is written in the oldest version that can represent it, since release 0.6 refuses any other. The
// versions added:
//
//	2: ledgers, amendments, table policies, attachments, documents
//	3: compactions
//	4: held deliveries
//	5: member details, the replication factor, the catalog's identity
//	6: views, DELETE and UPDATE
//	7: changing a column's type
//	8: cluster-wide records
//	9: the stored format level, the traits of tables, databases, materialized views, retention,
//	   renaming, truncating and replacing tables, erasure
//	10: documents that are stored on a condition, settings that follow their table, steps that can be undone,
//	    reloading a lost delivery, changes of single segments, commands in parts, keys
//
// Each later Level adds one version.
const (
	retypeVersion  = 7
	recordsVersion = 8
)

// checksumBytes is the length of the XXH3-64 at the end of a command.
const checksumBytes = 8

// MaxCommandBytes bounds one command: a delivery of about half a million segments.
const MaxCommandBytes = 64 << 20

// Encode serializes a command deterministically. It does not validate: Decode rejects a malformed command.
func Encode(c Command) []byte {
	w := wire.NewWriter([]byte{versionOf(c), byte(c.kind())})
	c.wire(w)
	return binary.LittleEndian.AppendUint64(w.Output(), xxh3.Hash(w.Output()))
}

// versionOf returns the oldest format version that can represent c.
func versionOf(c Command) byte {
	if concernsUndecided(c) {
		return byte(LevelSeven.CommandVersion())
	}
	stored := storedDefinition(c)
	if stored != nil && (stored.Cleared != "" || stored.ForStewards || stored.Personal != "" || stored.Zone != "") {
		return byte(LevelSeven.CommandVersion())
	}
	if stored != nil && (stored.Provenance != schema.Provenance{}) {
		return byte(LevelSix.CommandVersion())
	}
	if stored != nil && stored.Study != "" {
		return byte(LevelFive.CommandVersion())
	}
	if t := definitionIn(c); t != nil && slices.ContainsFunc(t.Columns, schema.Column.HasTraits) {
		return byte(LevelKinds.CommandVersion())
	}
	if settingsIn(c) != nil || setsProtection(c) {
		return byte(LevelKinds.CommandVersion())
	}
	if t := definitionIn(c); t != nil && t.Traits != (schema.Traits{}) || followsErasure(c) {
		return byte(LevelFailClosed.CommandVersion())
	}

	needsV2 := false
	switch c := c.(type) {
	case *PutTable:
		if c.Table.IsView() {
			return 6
		}
		needsV2 = tableNeedsV2(&c.Table)
	case *CommitDelivery:
		needsV2 = c.Delivery.hasExtension() || c.Table != nil && tableNeedsV2(c.Table)
	case *PutDocument:
		if c.Expect != nil {
			return byte(LevelKinds.CommandVersion())
		}
		needsV2 = true
	case *Compact:
		return 3
	case *HoldDelivery, *DecideDelivery:
		return 4
	case *PutMember:
		if c.Member.detailed() {
			return 5
		}
	case *SetReplicas, *SetIdentity:
		return 5
	case *ChangeRows:
		return 6
	case *RetypeColumn:
		return retypeVersion
	case *WriteRecords:
		return recordsVersion
	case *DropDatabase, *RefreshSummary, *RetirePeriods, *RenameTables, *TruncateTable, *ReplaceTable:
		return byte(LevelFailClosed.CommandVersion())
	case *Undoable, *Undo, *EraseRetained, *ReloadDelivery, *ChangeSegments, *ReplaceFiles, *Assemble, *Supersede:
		return byte(LevelKinds.CommandVersion())
	case *PutRollups:
		return byte(LevelSix.CommandVersion())
	case *raiseLevel:
		return byte(c.to.CommandVersion())
	}
	return 1 + boolByte(needsV2)
}

// concernsUndecided reports whether a command holds an undecided delivery, or lets one replace its slot.
func concernsUndecided(c Command) bool {
	switch c := c.(type) {
	case *HoldDelivery:
		return c.Commit.IsUndecided()
	case *DecideDelivery:
		return c.Replace
	}
	return false
}

// followsErasure reports whether a command is part of an erasure, or was checked against one.
func followsErasure(c Command) bool {
	switch c := c.(type) {
	case *CommitDelivery:
		return c.Delivery.isScreened()
	case *HoldDelivery:
		return c.Commit.Delivery.isScreened()
	case *ChangeRows:
		return c.Change.Kind == EraseKind
	case *PurgeErased:
		return true
	}
	return false
}

// definitionIn returns the table definition that a command installs, or nil.
func definitionIn(c Command) *schema.Table {
	switch c := c.(type) {
	case *PutTable:
		return &c.Table
	case *CommitDelivery:
		return c.Table
	case *HoldDelivery:
		return c.Commit.Table
	case *RetypeColumn:
		return &c.Table
	}
	return nil
}

// storedDefinition is definitionIn that also looks into replacements and refreshes.
func storedDefinition(c Command) *schema.Table {
	switch c := c.(type) {
	case *ReplaceTable:
		return c.Commit.Table
	case *RefreshSummary:
		return &c.Table
	}
	return definitionIn(c)
}

func tableNeedsV2(t *schema.Table) bool { return t.Policy != schema.Policy{} || t.IsAttached() }

// Decode parses a command. Its memory use is proportional to len(b), even for malformed input. For an intact command of
// a later release, the error satisfies NeedsUpgrade.
func Decode(b []byte) (Command, error) {
	if len(b) < 2+checksumBytes {
		return nil, errCorruptCommand(fmt.Errorf("only %s", plural.Count(len(b), "byte")))
	}
	body, sum := b[:len(b)-checksumBytes], b[len(b)-checksumBytes:]
	if xxh3.Hash(body) != binary.LittleEndian.Uint64(sum) {
		return nil, errCorruptCommand(fmt.Errorf("the checksum of its %d bytes does not match", len(b)))
	}
	if level := RequiredLevel(body); level > MaxLevel {
		return nil, ErrLevelUnsupported("a catalog command", level)
	}

	c := newCommand(commandKind(body[1]))
	if c == nil {
		return nil, errTooOld("this version does not know catalog command %d", body[1])
	}

	r := wire.NewStringReader(string(body))
	r.Next(2) // version and kind
	c.wire(r)
	if err := r.End(); err != nil {
		return nil, errCorruptCommand(err)
	}
	return c, nil
}

func errCorruptCommand(err error) error {
	return errs.New(errs.Corrupt, "corrupt-command", "catalog command cannot be read: %w", err)
}
