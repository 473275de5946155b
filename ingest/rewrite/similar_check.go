package rewrite

import (
	"context"
	"encoding/json"
	"maps"
	"strconv"
	"strings"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/storedjson"
)

// The records of catalog.SimilarKind that say what the leader has checked, and which tables it must check again.
const (
	checkedRecord = "checked"
	recheckPrefix = "recheck/"
)

// listCheckDelay is how long a change of the list is left to the node that has made it.
const listCheckDelay = time.Minute

// SimilarCheck finds the similar numbers that no commit has: for the opt-outs of an earlier release, in a table that
// has just been protected, after a restore, or after a search has failed. It is not safe for concurrent use.
type SimilarCheck struct {
	rw        *Rewriter
	done      *checked  // nil until the first step
	changedAt time.Time // when it first saw that the list had changed; zero if it has not
}

// checked is a state in which the list had all its similar entries.
type checked struct {
	Epoch  uint64               `json:"epoch"`
	List   uint64               `json:"list"`   // the version of its rows
	Tables map[uint32][2]uint32 `json:"tables"` // the columns of numbers and of sources of the protected originals
}

// NewSimilarCheck returns a SimilarCheck for one term as the leader.
func (rw *Rewriter) NewSimilarCheck() *SimilarCheck { return &SimilarCheck{rw: rw} }

// requestCheck has the leader check a table again.
func (rw *Rewriter) requestCheck(ctx context.Context, table uint32) {
	name := recheckPrefix + strconv.FormatUint(uint64(table), 10)
	request := catalog.Record{Kind: catalog.SimilarKind, Name: name, Body: schema.NewID().String()}
	if _, err := rw.cfg.Committer.Propose(ctx, &catalog.WriteRecords{Put: []catalog.Record{request}}); err != nil {
		rw.writer.Logger.Error("could not ask the leader to check a table for similar numbers", "error", err)
	}
}

// Step does what is due. It reads no rows unless something has changed.
func (c *SimilarCheck) Step(ctx context.Context) error {
	snap := c.rw.writer.Snapshot()
	list, hasList := snap.OptOutList()
	if !hasList {
		c.done = &checked{Epoch: snap.Epoch()}
		return nil
	}
	now := &checked{Epoch: snap.Epoch(), List: snap.RowsVersion(list.ID), Tables: map[uint32][2]uint32{}}
	for _, t := range snap.Tables() {
		if t.IsProtectedOriginal() && t.HasSubject() {
			now.Tables[t.ID] = [2]uint32{t.Subject.Column, t.Subject.SourceColumn}
		}
	}
	if snap.Totals(list.ID).Rows == 0 {
		c.done, c.changedAt = now, time.Time{}
		return nil
	}

	isFirst := c.done == nil || c.done.Epoch != now.Epoch
	if isFirst {
		c.done = storedCheck(snap)
	}
	if now.List != c.done.List && c.changedAt.IsZero() {
		c.changedAt = time.Now()
	}
	listIsDue := now.List != c.done.List && (isFirst || time.Since(c.changedAt) > listCheckDelay)
	if !listIsDue {
		now.List = c.done.List
	}
	return c.catchUp(ctx, snap, now)
}

// storedCheck returns an empty state, from which everything is checked, if no sound one is stored for this epoch.
func storedCheck(snap *catalog.Snapshot) *checked {
	var stored checked
	body, _ := snap.Records(catalog.SimilarKind).Get(checkedRecord)
	if err := storedjson.Decode(body, &stored, "the last check"); err != nil || stored.Epoch != snap.Epoch() {
		return &checked{Epoch: snap.Epoch()}
	}
	return &stored
}

// catchUp checks the entries and tables that are new in a state, and records that state.
func (c *SimilarCheck) catchUp(ctx context.Context, snap *catalog.Snapshot, now *checked) error {
	cmd, tables := &catalog.WriteRecords{}, maps.Clone(now.Tables)
	maps.DeleteFunc(tables, func(id uint32, columns [2]uint32) bool {
		return c.done.Tables[id] == columns || snap.Totals(id).Rows == 0
	})
	for name, body := range snap.Records(catalog.SimilarKind).Prefix(recheckPrefix) {
		id, _ := strconv.ParseUint(strings.TrimPrefix(name, recheckPrefix), 10, 32)
		if columns, exists := now.Tables[uint32(id)]; exists {
			tables[uint32(id)] = columns
		}
		cmd.Expect = append(cmd.Expect, catalog.Record{Kind: catalog.SimilarKind, Name: name, Body: body})
		cmd.Put = append(cmd.Put, catalog.Record{Kind: catalog.SimilarKind, Name: name})
	}
	if len(tables)+len(cmd.Put) == 0 && now.List == c.done.List {
		c.done = now
		return nil
	}

	if err := c.hideMissing(ctx, snap, tables, now.List != c.done.List); err != nil {
		return err
	}
	body, err := json.Marshal(now)
	if err != nil {
		return err
	}
	cmd.Put = append(cmd.Put, catalog.Record{Kind: catalog.SimilarKind, Name: checkedRecord, Body: string(body)})
	if _, err := c.rw.cfg.Committer.Propose(ctx, cmd); err != nil {
		return err
	}
	if now.List != c.done.List {
		c.changedAt = time.Time{}
	}
	c.done = now
	return nil
}

func (c *SimilarCheck) hideMissing(
	ctx context.Context, snap *catalog.Snapshot, tables map[uint32][2]uint32, withList bool,
) error {
	lists := c.rw.writer.Lists(snap)
	listed, err := c.rw.spellings.Of(ctx, lists)
	if err != nil {
		return err
	}

	var deliveries []schema.ID
	for d := range snap.ChangedAfter(listed.List.ID, c.done.List) {
		if withList && d.Removed == 0 {
			deliveries = append(deliveries, d.ID)
		}
	}
	given, err := lists.EntriesIn(ctx, deliveries...)
	if err != nil {
		return err
	}

	hasAllEntries := withList && c.done.List == 0
	for _, t := range snap.Tables() {
		if _, isNew := tables[t.ID]; !isNew || hasAllEntries {
			continue
		}
		near, err := lists.EntriesNear(ctx, listed, t, 0)
		if err != nil {
			return err
		}
		given = append(given, near...)
	}
	_, err = c.rw.hideSimilar(ctx, lists, given)
	return err
}
