package schedule

import (
	"reflect"
	"slices"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/saved"
)

// AfterRestore returns the records that fit the schedules' progress to a backup which gets the newest definitions. It
// also returns the schedules to pause, because they are newer than the rows that they would delete or update.
//
// Files and notices that went out do not go back in time, so a schedule that only reads keeps its newest progress. One
// that writes keeps that of the backup, which matches the rows of its target.
func AfterRestore(backup, newest *catalog.Snapshot) (put, pause []catalog.Record) {
	before, after := definitionsIn(backup), definitionsIn(newest)
	for id, d := range after {
		stmt, _ := sqlparse.Parse(d.Body.SQL)
		switch stmt.(type) {
		case nil, sqlparse.Query: // a reminder has no statement
			put = append(put, newestProgress(backup, newest, id)...)
			delete(before, id)
		case *sqlparse.Delete, *sqlparse.Update:
			was := before[id].Body
			was.Description = d.Body.Description
			was.Title = d.Body.Title
			if !d.Body.Paused && !reflect.DeepEqual(was, d.Body) {
				kind := definitionKind.RecordKind()
				pause = append(pause, catalog.Record{Kind: kind, Name: d.Name, Body: encodeRecord(d)})
			}
		}
	}

	// A run that somebody had asked for would pass a pause.
	for id, d := range before {
		if p, _, err := loadProgress(backup, id); err == nil && len(p.Open) > 0 && after[id].Version != d.Version {
			p.Open = slices.DeleteFunc(p.Open, func(r openRun) bool { return r.Trigger == byHand })
			put = append(put, catalog.Record{Kind: progressKind, Name: id, Body: encodeRecord(p)})
		}
	}
	return put, pause
}

func definitionsIn(snap *catalog.Snapshot) map[string]definition {
	byID := map[string]definition{}
	for d := range saved.Intact[Spec](snap, definitionKind.RecordKind()) {
		byID[d.ID] = d
	}
	return byID
}

func newestProgress(backup, newest *catalog.Snapshot, id string) (put []catalog.Record) {
	p, stored, err := loadProgress(newest, id)
	old, was, _ := loadProgress(backup, id)
	if err != nil || stored == "" || stored == was {
		return nil
	}

	// The deliveries that started later runs are gone. Sending them again starts new ones.
	p.Open = slices.DeleteFunc(p.Open, func(r openRun) bool {
		return r.Number > old.Count && (r.Trigger == byDelivery || r.Trigger == byPeriod)
	})
	p.Cursor.Expected = 0 // makes it look again which periods are complete
	put = append(put, catalog.Record{Kind: progressKind, Name: id, Body: encodeRecord(p)})
	if body, exists := newest.Records(seenKind).Get(id); exists && storesSeen(backup) {
		put = append(put, catalog.Record{Kind: seenKind, Name: id, Body: body})
	}
	for key, body := range newest.Records(historyKind).Prefix(id + "/") {
		put = append(put, catalog.Record{Kind: historyKind, Name: key, Body: body})
	}
	return put
}
