package study

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/node/dictionary"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/cohort"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// moment is the version of the rows that all tables of an extract are copied from.
type moment struct {
	Index uint64 `json:"index"` // of the catalog
	Sight string `json:"sight"` // see sightOf
	Decision
}

// original is a table that an extract copies.
type original struct {
	table *schema.Table
	view  access.TableView
	query string
}

func originalsOf(role cohort.Reader) (all []original) {
	for _, t := range role.Snap.Tables() {
		if view := role.Rights.Table(t); view.Readable && view.Parts[0].Study != "" {
			all = append(all, original{t, view, queryFor(role, t, view.Hidden)})
		}
	}
	return all
}

// queryFor returns the query for a table's rows. It has their standard values too, since a mapping can change.
func queryFor(role cohort.Reader, t *schema.Table, hidden map[uint32]bool) string {
	var columns []string
	for _, c := range t.WithoutCarried().Columns {
		if !hidden[c.ID] && (!t.Identifies(c.ID) || c.ID == t.Subject.Column) {
			columns = append(columns, schema.QuoteName(c.Name))
		}
	}
	from := t.SQLName()
	clashes := func(c schema.Column) bool { return measure.IsStandardColumn(c.Name) }
	if results, _ := role.Results(t); results.Standard && !slices.ContainsFunc(t.Columns, clashes) {
		from, columns = results.From, append(columns, measure.CodeColumn, measure.ValueColumn, "unit_std")
	}
	return fmt.Sprintf("SELECT %s, _source AS %s, _period AS %s FROM %s", strings.Join(columns, ", "),
		access.CopiedSourceColumn, access.CopiedPeriodColumn, from)
}

// sightOf returns a digest of the columns and rules with which a study reads its tables. If it changes, as with a
// renewed cohort or a hospital's consent, the next copy would not match the earlier ones. It might also show rows that
// were corrected before the study could read them.
func sightOf(originals []original) string {
	hash := sha256.New()
	for _, o := range originals {
		fmt.Fprintln(hash, o.table.ID, o.query, marshal(o.view.Parts))
	}
	return fmt.Sprintf("%x", hash.Sum(nil))
}

func (w *worker) hasSameSight(role context.Context) bool {
	return sightOf(originalsOf(w.reader(role))) == w.state.Moment.Sight
}

// keeper is one attempt at an extract.
type keeper struct {
	*worker
	originals []original
	extract   Extract // has a part for each original, and a last one for the deliveries
}

func (w *worker) keep(ctx context.Context) (Extract, error) {
	o, role, err := w.asMember(ctx, w.task.Study)
	if err != nil {
		return Extract{}, err
	}
	if w.isCommitted() {
		return o.extract(w.task.Extract)
	}
	if err := cmp.Or(w.task.checkUnchanged(o), w.task.checkExtract(o)); err != nil {
		return Extract{}, err
	}

	k := w.newKeeper(role, o)
	if err := k.copyTables(role); err != nil {
		return Extract{}, err
	}
	if err := w.commit(ctx, k.grant); err != nil {
		return Extract{}, err
	}
	if err := k.recordContents(role); err != nil {
		return Extract{}, err
	}
	return k.extract, w.commit(ctx, k.record)
}

// newKeeper goes on at the moment of the earlier attempts. If that is lost, it drops their tables and begins anew.
func (w *worker) newKeeper(role context.Context, o opened) *keeper {
	if !w.hasSameSight(role) {
		w.dropUnused(role) // before the new moment, at which their names must be free
		w.state = checkpoint{}
	}
	reader := w.reader(role)
	k := &keeper{worker: w, originals: originalsOf(reader)}
	if w.state.Moment.Index == 0 {
		w.state.Moment = moment{reader.Snap.Index(), sightOf(k.originals), decisionOf(o.Rights, "")}
	}

	at := w.state.Moment
	k.extract = Extract{Name: w.task.Extract, KeptAt: at.At, By: at.By, Definition: o.Approved.Spec}
	for _, from := range k.originals {
		k.addPart(from.table.Name)
		described := dictionary.Describe(reader.Snap, from.table, from.view.Hidden)
		k.extract.Dictionary = append(k.extract.Dictionary, described)
	}
	k.addPart("_deliveries")
	return k
}

// addPart chooses the names of a part. They are the same in every attempt.
func (k *keeper) addPart(name string) {
	plain := strings.Map(func(r rune) rune {
		if plainName.MatchString(string(r)) {
			return r
		}
		return '_'
	}, strings.ToLower(name))
	unique := fmt.Sprint("_", k.task.Tag, len(k.extract.Parts))
	if slices.ContainsFunc(k.extract.Parts, func(p Part) bool { return p.File == plain+".csv" }) {
		plain += unique
	}
	table := fmt.Sprintf("%s.extract_%s_%.60s", k.task.database(), k.extract.Name, strings.TrimPrefix(plain, "_"))
	if slices.ContainsFunc(k.extract.Parts, func(p Part) bool { return p.Table == table }) {
		table += unique
	}
	k.extract.Parts = append(k.extract.Parts, Part{File: plain + ".csv", Table: table})
}

// stages counts a copy for each part.
func (k *keeper) stages() int { return len(k.extract.Parts) }

// copyTables stores the parts. Their tables are private and have no owner, since the context's principal is no user.
func (k *keeper) copyTables(role context.Context) error {
	// The moment must last until the last copy has begun, so the largest table comes last.
	snap := k.Access.Catalog().Snapshot()
	size := func(i int) int64 { return snap.Totals(k.originals[i].table.ID).Bytes }
	order := make([]int, len(k.originals))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(size(a), size(b)) })

	var deliveries []string
	for _, i := range order {
		from, part := k.originals[i], &k.extract.Parts[i]
		if err := k.copyTable(role, from, part); err != nil {
			return err
		}
		deliveries = append(deliveries, fmt.Sprintf(
			"SELECT table_name, source, period, delivery_id, loaded_at, sha256 "+
				"FROM assay.deliveries AS d WHERE table_name = %s AND added_index <= %d AND "+
				"(removed_index IS NULL OR removed_index > %[2]d) AND EXISTS (SELECT 1 FROM %s AS e WHERE "+
				"COALESCE(e._source_, '') = COALESCE(d.source, '') AND COALESCE(e._period_, '') = COALESCE(d.period, ''))",
			schema.QuoteText(from.table.Name), k.state.Moment.Index, part.Table))
	}

	k.beginStage("listing the deliveries", k.stages())
	last := &k.extract.Parts[len(k.originals)]
	query := planner.Request{SQL: strings.Join(deliveries, " UNION ALL ")}
	made, err := k.createTable(asPlatform(role), "TABLE", last.Table, query)
	last.Table = made.Name
	return err
}

func (k *keeper) copyTable(role context.Context, from original, part *Part) error {
	k.beginStage("copying "+from.table.Name, k.stages())
	checked := k.Access.Policy().Version()
	if !k.hasSameSight(role) {
		return k.loseMoment()
	}
	req := planner.Request{SQL: from.query, Moment: k.state.Moment.Index, Footprint: &planner.Footprint{}}
	made, err := k.createTable(role, "TABLE", part.Table, req)
	part.Table = made.Name

	// A copy keeps the rules with which it was planned, so only a change just before that matters.
	mayDiffer := err != nil || req.Footprint.PolicyVersion != checked
	if mayDiffer && !k.hasSameSight(role) {
		return k.loseMoment()
	}

	// Retention ends the reading of a past version, and so does a withdrawn opt-out.
	if errs.Is(err, errs.Gone) || errs.Is(err, errs.Denied) && k.mayCopyNow(role, from) {
		return k.loseMoment()
	}
	return err
}

// mayCopyNow reports whether a refusal was only about the moment.
func (k *keeper) mayCopyNow(role context.Context, from original) bool {
	plans := func(index uint64) bool {
		return k.execute(role, &planner.Request{SQL: from.query, Moment: index, DryRun: true, ReadOnly: true}) == nil
	}
	return !plans(k.state.Moment.Index) && plans(0)
}

// loseMoment makes the next attempt begin anew.
func (k *keeper) loseMoment() error {
	k.state.Moment = moment{}
	return errs.New(errs.Conflict, errcode.TableChanged, "the study's tables or rules changed while they were copied").
		WithHint("keep the extract again")
}

func (k *keeper) recordContents(role context.Context) (err error) {
	for i := 0; i < len(k.extract.Parts) && err == nil; i++ {
		err = k.recordContent(role, &k.extract.Parts[i])
	}
	return err
}

func (k *keeper) grant(c *change) error {
	err := k.task.checkExtract(c.opened)
	for _, part := range k.extract.Parts {
		err = cmp.Or(err, c.edit.Grant(access.Privilege{Right: access.Select, Table: part.Table}, c.database()))
	}
	return err
}

func (k *keeper) record(c *change) error {
	rows := map[uint32]int64{}
	maps.Copy(rows, c.terms.Extracts)
	for _, part := range k.extract.Parts {
		t, ok := c.Snap.Table(part.Table)
		if !ok || !access.IsKeptByStudy(t) {
			return errs.New(errs.NotFound, "unknown-extract", "extract %q was removed meanwhile", k.extract.Name)
		}
		rows[t.ID] = part.Rows
	}
	c.terms.Extracts = rows
	c.records = []catalog.Record{
		{Kind: catalog.ExtractKind, Name: c.Name + "/" + k.extract.Name, Body: marshal(k.extract)},
	}
	return cmp.Or(c.checkMember(), c.checkNewExtract(k.extract.Name))
}
