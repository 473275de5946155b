package blueprint_test

import (
	"cmp"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/blueprint"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/ingesttest"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// platform has the table "results", which was set up from a sample as it was proposed.
type platform struct {
	*ingesttest.Site
	t *testing.T
}

func propose(t *testing.T, sample string) *blueprint.Blueprint {
	opts := ingest.Options{Options: dialect.Options{DetectPreset: true}}
	return blueprint.Propose(ingesttest.Must(ingest.Sniff(t.Context(), strings.NewReader(sample), opts)), nil, "")
}

func setUp(t *testing.T, sample string) *platform { return setUpAs(t, propose(t, sample)) }

func setUpAs(t *testing.T, b *blueprint.Blueprint) *platform { return setUpAt(t, ingesttest.New(t), b) }

func setUpAt(t *testing.T, site *ingesttest.Site, b *blueprint.Blueprint) *platform {
	p := &platform{site, t}
	if err := b.Resolve(); err != nil {
		t.Fatal(err)
	}
	ingesttest.Must(tables.Put(t.Context(), p.Committer(), "results", b.Definition()))
	table, _ := p.Log.Snapshot().Table("results")
	if err := b.Settle(t.Context(), p.Committer(), table); err != nil {
		t.Fatal(err)
	}
	return p
}

// try loads a file of the source A into "results", unless the query names others.
func (p *platform) try(file, query string) (*ingest.Receipt, error) {
	values := ingesttest.Must(url.ParseQuery(query))
	req := ingesttest.Must(ingest.ParseRequest(values.Get))
	req.Table = cmp.Or(values.Get("table"), "results")
	req.Source = cmp.Or(req.Source, "A")
	req.Body = strings.NewReader(file)
	return p.Load(p.t.Context(), req)
}

// send follows the command of a refusal, and approves a held file. The receipt must warn of a text, or else of nothing.
func (p *platform) send(file, query, warning string) *ingest.Receipt {
	p.t.Helper()
	r, err := p.try(file, query)
	if e := errs.As(err); e != nil && strings.Contains(e.Hint, "this command loads the file") {
		r, err = p.try(file, regexp.MustCompile(`URL parameters: (\S+)`).FindStringSubmatch(e.Detail)[1])
	}
	if err != nil {
		p.t.Fatalf("%s: %v", query, err)
	}
	if said := strings.Join(r.Warnings, "\n"); !strings.Contains(said, warning) || warning == "" && said != "" {
		p.t.Fatalf("%s: want a warning of %q, got %q", query, warning, said)
	}
	if r.State == receipt.StateHeld && !r.Rehearsal {
		ingesttest.Must(p.Approve(p.t.Context(), r.DeliveryID, "steward", txn.Choices{}))
	}
	return r
}

// load requires that all lines of a file load, and approves it if it is held.
func (p *platform) load(file, query string) {
	p.t.Helper()
	r, err := p.try(file, query)
	if err != nil || r.Rejected > 0 {
		p.t.Fatalf("%s: %v, with the receipt %+v", query, err, r)
	}
	if r.State == receipt.StateHeld {
		ingesttest.Must(p.Approve(p.t.Context(), r.DeliveryID, "steward", txn.Choices{}))
	}
}

// optOut creates the platform's opt-out list, and loads lines of a source and a patient into it.
func (p *platform) optOut(lines string) {
	ctx := access.WithPrincipal(p.t.Context(), access.Unrestricted("token"))
	if err := protection.Prepare(ctx, access.NewStore(p.Log)); err != nil {
		p.t.Fatal(err)
	}
	ingesttest.Must(p.Load(ctx, &ingest.Request{
		Table: schema.OptOutTable, Body: strings.NewReader("source,patient\n" + lines),
	}))
}

// wantRows checks how many of the rows that count match a pattern. Their cells are separated by commas.
func (p *platform) wantRows(name, pattern string, want int) {
	p.t.Helper()
	table, _ := p.Log.Snapshot().Table(name)
	var segments []schema.Segment
	for s := range p.Log.Snapshot().Segments(table.ID) {
		segments = append(segments, *s)
	}
	var columns []uint32
	for _, c := range table.Columns {
		columns = append(columns, c.ID)
	}
	var text strings.Builder
	err := p.Writer().Rows().Read(p.t.Context(), table, columns, segments, func(b *batch.Batch) {
		for row := range b.Len {
			for _, v := range b.Cols {
				text.WriteString(v.Value(row).String() + ",")
			}
			text.WriteString("\n")
		}
	})
	if got := len(regexp.MustCompile(pattern+".*\n").FindAllString(text.String(), -1)); got != want || err != nil {
		p.t.Errorf("%d rows match %s, want %d (%v):\n%.600s", got, pattern, want, err, &text)
	}
}

const header = "result_id;patient;taken;test;value;unit;ref_low;ref_high;status\n"

// month returns a sodium and a potassium result for each of 28 days, after replacing pairs of pattern and text.
func month(m int, edits ...string) string {
	file := header
	for day := 1; day <= 28; day++ {
		sample := fmt.Sprintf("5000300%05d;2025-%02d-%02d 07:05", day%9, m, day)
		file += fmt.Sprintf("00%d%02d1;%s;NA;%d;mmol/L;135;145;final\n", m, day, sample, 130+day%17)
		file += fmt.Sprintf("00%d%02d2;%s;K;4,%d;mmol/L;3,5;5,1;final\n", m, day, sample, day%10)
	}
	for edit := range slices.Chunk(edits, 2) {
		file = regexp.MustCompile("(?m)"+edit[0]).ReplaceAllString(file, edit[1])
	}
	return file
}

const january, february, march = "period=2025-01", "period=2025-02", "period=2025-03"
