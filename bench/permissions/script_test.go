package permissions_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/erasure"
)

// TestScripts runs testdata on openLabs. The command is a user's name, and each line of input a statement. The argument
// "past" reads the catalog as it was when the script began, and tz sets the time zone. "written" hides new IDs and
// pseudonyms, "quiet" the texts of warnings, and "errors" all else. See step for the lines that are no SQL.
func TestScripts(t *testing.T) {
	newID := regexp.MustCompile(`[0-9a-f-]{32,}`)
	warningText := regexp.MustCompile(`(?m)^(warning [a-z-]+):.*`)
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		db := openLabs(t)
		start := time.Now().UTC()
		params := map[string]any{"start": start.Format("2006-01-02 15:04:05.999999")}
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			var out strings.Builder
			for sql := range strings.SplitSeq(d.Input, "\n") {
				if sql == "MARK" { // "past" reads this moment from now on
					start = time.Now().UTC()
					continue
				}
				req := &planner.Request{SQL: sql, Params: params}
				d.MaybeScanArgs(t, "tz", &req.Zone)
				if d.HasArg("past") {
					req.AtTime = start
				}

				text, err := db.step(db.as(d.Cmd), req)
				if err != nil {
					text = describe(err) + "\n"
				} else if d.HasArg("errors") {
					text = ""
				}
				if d.HasArg("written") {
					text = newID.ReplaceAllString(text, "ID")
				}
				if d.HasArg("quiet") {
					text = warningText.ReplaceAllString(text, "$1")
				}
				out.WriteString(text)
			}
			return out.String()
		})
	})
}

// step runs a statement, or one of these:
//
//	SEND table [source=H1&period=2025-01&replace&force&inbox&columns=a:b] | line | line
//	ERASE identifier [source]
func (db *database) step(ctx context.Context, req *planner.Request) (string, error) {
	head, lines, _ := strings.Cut(req.SQL, " | ")
	switch words := append(strings.Fields(head), ""); words[0] {
	case "SEND":
		return db.send(ctx, words[1], words[2], strings.ReplaceAll(lines, " | ", "\n")+"\n")
	case "ERASE":
		return db.erase(ctx, erasure.Subject{Identifier: words[1], Source: words[2]})
	}
	text, _, err := db.query(ctx, req)
	return text, err
}

func (db *database) send(ctx context.Context, table, options, csv string) (string, error) {
	o, _ := url.ParseQuery(options)
	req := &ingest.Request{
		Table: table, Source: o.Get("source"), Period: o.Get("period"), Body: strings.NewReader(csv),
		Force: o.Has("force"), FromInbox: o.Has("inbox"),
	}
	if o.Has("columns") {
		req.Options.Columns = profile.ColumnMap{}
		for pair := range strings.SplitSeq(o.Get("columns"), "|") {
			heading, column, _ := strings.Cut(pair, ":")
			req.Options.Columns[heading] = &column
		}
	}
	if o.Has("replace") {
		req.Mode = ingest.ModeReplace
	}
	r, err := db.node.Loader().Load(ctx, req)
	if err == nil && r.HeldFor != "" && o.Has("approve") {
		r, err = db.node.Loader().Approve(ctx, r.DeliveryID, "steward", txn.Choices{})
	}
	if err != nil || r.List == nil {
		return "", err
	}
	counts, err := json.Marshal(r.List)
	return string(counts) + "\n", err
}

// erase waits until the tables are cleared, and returns what the report says about them.
func (db *database) erase(ctx context.Context, who erasure.Subject) (out string, _ error) {
	r, err := db.node.Erasures().Start(ctx, []erasure.Subject{who})
	for err == nil && r.State == erasure.Running && r.Error == "" {
		time.Sleep(5 * time.Millisecond)
		r, err = db.node.Erasures().Report(ctx, r.ID)
	}
	if err != nil {
		return "", err
	}

	for _, t := range r.Tables {
		out += fmt.Sprintln(t.Name, t.Rows)
	}
	for _, p := range r.Places {
		switch p.Name {
		case "other sources", "rows without a source", "untraced copies":
			out += fmt.Sprintln(p.Name+":", p.Detail)
		}
	}
	if r.NobodyMatched {
		out += "nobody matched\n"
	}
	return out + r.Error, nil
}
