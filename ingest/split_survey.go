package ingest

import (
	"bufio"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"hash"
	"io"
	"slices"

	"github.com/assaydb/assay/ingest/check"
	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/naming"
	"github.com/assaydb/assay/ingest/rows"
	"github.com/assaydb/assay/ingest/slots"
	"github.com/assaydb/assay/ingest/supersede"
	"github.com/assaydb/assay/ingest/tempfile"
	"github.com/assaydb/assay/ingest/unpack"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// survey is one file of a split upload, spooled and examined as a whole. All its parts are read with that evidence, so
// 01/02/2025 means the same in a month whose own cells would prove nothing.
type survey struct {
	unpack.Item
	name string
	err  error

	unclear *unclearHeader // if that is err

	ld *load // owns the spool and the evidence

	column     string // that dates the rows; empty if none does
	candidates []string
	groups     []*dateGroup   // by first appearance, after the undated one
	membership *tempfile.File // two bytes per record: the index of its group
	passes     sharedPasses

	lastLines   *supersede.LastLines // of a rolling export with several months
	rejectLines int64                // in the earlier months of a rolling export
	approvals   *check.Approvals     // that its months ask for
}

// dateGroup is the records of a file that are dated in one period.
type dateGroup struct {
	period  string // empty for the group of records whose date is NULL
	records int64
	guessed int64 // rejects without a readable date, which stay with the row above
	sum     hash.Hash
	part    int // the first group of its part, or -1 if that is left out
}

func (sv *survey) close() {
	sv.lastLines.Close()
	sv.passes.close()
	if sv.ld != nil {
		sv.ld.close()
	}
	sv.membership.Close()
}

// placeholderPeriod stands in for the unknown period where period_column= needs one.
const placeholderPeriod = "2000-01"

// examine runs the first pass of a load, and then dates the rows.
func (s *splitting) examine(ctx context.Context, sv *survey) (err error) {
	ld, err := s.newLoad(ctx)
	if err != nil {
		return err
	}
	ld.req.Body, ld.req.Options.Member, ld.req.Options.Sheet = s.open(), sv.Member, sv.Sheet
	if ld.body, err = ld.unpack(ctx); err != nil {
		return err
	}
	sv.ld = ld
	defer func() { ld.sender.conclude(nil, err) }()

	if err := ld.prepare(ctx); err != nil {
		return err
	}
	ld.req.Period = placeholderPeriod
	if err := ld.inspect(ctx); err != nil {
		return err
	}
	ld.body.Close() // or every member would keep a copy of the archive
	s.decoded += ld.body.Bytes()
	if err := ld.body.CheckSize(s.decoded); err != nil {
		return err
	}

	file, target, err := ld.openTarget(ctx, ld.snapshot())
	if err != nil {
		return err
	}
	file.Close()
	return sv.findDates(ctx, target, s.opts)
}

// findDates groups the records by the first column that dates any of them.
func (sv *survey) findDates(ctx context.Context, target *infer.Target, opts *SplitOptions) error {
	columns := slots.DatingColumns(target.Table, target.Fields)
	for _, i := range columns {
		sv.candidates = append(sv.candidates, target.Table.Columns[i].Name)
	}
	if opts.Column != "" {
		i := target.Table.Column(opts.Column)
		if i < 0 || target.Fields[i] < 0 {
			return errs.New(errs.Meaning, "unknown-column", "split_column=: the file has no column %q", opts.Column).
				WithHint("name it as the table does; the dates are in: %s",
					cmp.Or(naming.Abridge(sv.candidates), "none"))
		}
		columns = []int{i}
	}

	for _, i := range columns {
		if err := sv.groupBy(ctx, target, i, opts.Unit); err != nil {
			return err
		}
		if sv.groups[1].period != "" {
			sv.column = target.Table.Columns[i].Name
			return nil
		}
	}
	sv.groups = nil
	return nil
}

// groupBy converts only the one column, so that a row that is rejected for another cell still finds its period.
func (sv *survey) groupBy(ctx context.Context, target *infer.Target, column int, unit calendar.Unit) error {
	file, err := sv.ld.openSpool(ctx)
	if err != nil {
		return err
	}
	defer file.Close()
	plan, err := target.Plan(file)
	if err != nil {
		return err
	}

	typ, form := plan.Types[column], plan.Forms[column]
	if !typ.IsTemporal() {
		typ, form = schema.TypeVarchar, convert.Form{}
	}
	plan = &convert.Plan{
		Rules: plan.Rules, Width: plan.Width,
		Types: []schema.Type{typ}, Fields: []int{plan.Fields[column]}, Forms: []convert.Form{form},
	}
	if sv.membership == nil {
		sv.membership = tempfile.New(sv.ld.loader.cfg.TempDir)
	}

	sv.groups = []*dateGroup{{sum: sha256.New()}, {sum: sha256.New()}}
	g := grouping{
		survey: sv, dater: slots.Dater{Unit: unit, Zone: plan.Rules.Zone}, index: map[calendar.Period]int{}, last: 1,
		out: bufio.NewWriter(io.NewOffsetWriter(sv.membership, 0)),
	}
	reader := rows.Convert(ctx, file, rows.Config{Plan: plan})
	defer reader.Close()
	for {
		chunk, err := reader.Next()
		if chunk == nil {
			return cmp.Or(err, g.out.Flush())
		}
		lines := chunk.AsSent()
		raw := func(i int) []byte { return lines.Raw(&lines.Records[i]) }
		if file.Parquet != nil {
			raw = func(i int) []byte { return file.Parquet.Raw(lines, &lines.Records[i]) }
		}
		if err := g.addChunk(chunk, raw); err != nil {
			return err
		}
	}
}

// grouping is one pass that assigns records to groups.
type grouping struct {
	*survey
	dater slots.Dater
	index map[calendar.Period]int
	last  int // the group of the latest dated record, or of the first to come
	out   *bufio.Writer
}

func (g *grouping) addChunk(chunk *rows.Chunk, raw func(line int) []byte) error {
	dates, rejects := chunk.Result.Batch.Cols[0], chunk.Result.Rejects
	row, line := 0, 0
	var scratch [4]byte
	for i := range chunk.Records {
		if chunk.Origin != nil && i > 0 && chunk.Records[i].Line == chunk.Records[i-1].Line {
			row++ // a further result of a wide line
			continue
		}
		group := 0
		if len(rejects) > 0 && int(rejects[0].Record) == i {
			group, rejects = g.last, rejects[1:]
			g.groups[group].guessed++
		} else {
			if period, ok := g.dater.PeriodOf(dates, row); ok {
				group = g.groupOf(period)
			}
			row++
		}
		if group > MaxParts {
			return errTooManyParts()
		}

		text := raw(line)
		line++
		to := g.groups[group]
		to.records++
		to.sum.Write(binary.LittleEndian.AppendUint32(scratch[:0], uint32(len(text))))
		to.sum.Write(text)
		if _, err := g.out.Write(binary.LittleEndian.AppendUint16(scratch[:0], uint16(group))); err != nil {
			return fmt.Errorf("write spool: %w", err)
		}
	}
	return nil
}

func (g *grouping) groupOf(period calendar.Period) int {
	i, known := g.index[period]
	if !known {
		if i = len(g.index) + 1; i == len(g.groups) {
			g.groups = append(g.groups, &dateGroup{sum: sha256.New()})
		}
		g.index[period], g.groups[i].period = i, period.String()
	}
	g.last = i
	return i
}

// largestGroup returns the period with the most records, and the number of dated records.
func (sv *survey) largestGroup() (largest *dateGroup, dated int64) {
	for _, g := range sv.groups[1:] {
		dated += g.records
	}
	return slices.MaxFunc(sv.groups[1:], func(a, b *dateGroup) int { return cmp.Compare(a.records, b.records) }), dated
}
