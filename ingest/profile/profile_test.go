package profile_test

import (
	"maps"
	"testing"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/ingesttest"
	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/txn"
)

func TestParseReading(t *testing.T) {
	for text, want := range map[string]string{
		"PatNr:patient|Notiz:": `{"Notiz":null,"PatNr":"patient"}`,
		`{"a:b":"c"}`:          `{"a:b":"c"}`,
		"a:x|b:X":              `{"a":"x","b":"X"}`,
		"no colon":             "",
		`{"a":`:                "",
	} {
		m, err := profile.ParseReading(text)
		if (err != nil) != (want == "") {
			t.Errorf("%s: %v", text, err)
		}
		if err != nil {
			continue
		}
		if again := ingesttest.Must(profile.ParseReading(m.String())); m.Columns.JSON() != want || again.Columns.JSON() != want {
			t.Errorf("%s: got %s and then %s, want %s", text, m, again, want)
		}
	}
}

func TestOptionsOfTheNextRecord(t *testing.T) {
	type options = map[string]string
	for _, c := range []struct {
		name                     string
		recorded, declared, want options
	}{
		{"a zone lasts", options{"tz": "Europe/Oslo"}, nil, options{"tz": "Europe/Oslo"}},
		{"a new zone wins", options{"tz": "Europe/Oslo"}, options{"tz": "UTC"}, options{"tz": "UTC"}},
		{"a layout is for one file", options{"skip": "2"}, nil, nil},
		{"a thousands mark goes by column", nil, options{"thousands": "."}, nil},
	} {
		m := profile.Memory{Declared: c.declared}
		m.Record.Options = c.recorded
		if got := m.NextRecord(&receipt.Receipt{}, &dialect.Config{}, nil).Options; !maps.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", c.name, got, c.want)
		}
	}
}

func TestRecordFollowsLoadsRevertsAndEdits(t *testing.T) {
	s, ctx := ingesttest.New(t), t.Context()
	expect := func(step, want string) {
		t.Helper()
		if got := ingesttest.Must(s.SourceRecord(ctx, s.Table(), "north")).Options["tz"]; got != want {
			t.Errorf("%s: got %q, want %q", step, got, want)
		}
	}

	s.Send("2025-01", "1,p1,5.0", "tz=Europe/Oslo")
	february := s.Send("2025-02", "2,p1,5.0", "tz=Asia/Tokyo")
	expect("a load", "Asia/Tokyo")
	ingesttest.Must(s.Revert(ctx, february.DeliveryID, txn.Choices{}))
	expect("its revert", "Europe/Oslo")

	edit := profile.RecordEdit{Table: s.Table(), Source: "north"}
	edit.Options = map[string]string{"tz": "Europe/Rome"}
	if err := s.EditSourceRecord(ctx, edit); err != nil {
		t.Fatal(err)
	}
	s.Send("2025-03", "3,p1,5.0")
	expect("a load after an edit", "Europe/Rome")
}
