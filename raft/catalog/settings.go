package catalog

import (
	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/wire"
)

// SettingsChange is the part of a PutTable or ReplaceTable that lets the table's settings follow it. With one, each is
// a command of another kind, which needs LevelKinds.
type SettingsChange struct {
	Kinds  []string   // that count as settings; the machine must not depend on its release's table of kinds
	Digest uint64     // of those documents of the old table, as the proposer saw them
	Put    []Document // an empty body deletes
}

// SettingKinds names the documents that are a table's settings: what somebody has chosen, unlike the state of its rows.
func SettingKinds() (names []string) {
	for _, k := range Kinds(TableScope, Rule, Personal) {
		names = append(names, k.Name)
	}
	return names
}

// ChangeSettings returns a change that is refused with "settings-changed" unless the table's settings are still those
// of s.
func (s *Snapshot) ChangeSettings(table uint32, put []Document) *SettingsChange {
	kinds := SettingKinds()
	return &SettingsChange{Kinds: kinds, Digest: s.digestDocuments(table, kinds), Put: put}
}

func (s *Snapshot) digestDocuments(table uint32, kinds []string) uint64 {
	w := wire.NewWriter(nil)
	for _, kind := range kinds {
		for _, d := range s.Documents(kind, table) {
			d.wire(w)
		}
	}
	return xxh3.Hash(w.Output())
}

// settingsIn returns a command's SettingsChange, or nil.
func settingsIn(c Command) *SettingsChange {
	switch c := c.(type) {
	case *PutTable:
		return c.Settings
	case *ReplaceTable:
		return c.Settings
	}
	return nil
}

func (c *SettingsChange) wire(w *wire.Codec) {
	if c == nil {
		return
	}
	wire.List(w, &c.Kinds, 1, wire.NoLimit, func(kind *string) { w.String(kind) })
	wire.Uvarint(w, &c.Digest)
	wire.List(w, &c.Put, 4, wire.NoLimit, func(d *Document) { d.wire(w) })
}

// check takes the table's IDs before and after the command.
func (c *SettingsChange) check(s *state, old, next uint32) error {
	if c == nil {
		return nil
	}
	current := s.head().digestDocuments(old, c.Kinds) == c.Digest
	for _, d := range c.Put {
		if err := d.checkSize(); err != nil {
			return err
		}
		survives := d.Table != old && s.tableIsLive(d.Table)
		current = current && (d.Table == next || survives)
	}
	if !current {
		return errs.New(errs.Conflict, errcode.SettingsChanged, "the table's settings changed concurrently").
			WithHint("try again")
	}
	return nil
}

func (c *SettingsChange) store(s *state) {
	if c == nil {
		return
	}
	for _, d := range c.Put {
		s.documents.write(d.key(), d.Body)
	}
}
