package hunt

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// A storing is a way to keep a query's rows under a name. Its statements have QUERY in place of the query. A release is
// none: it takes only counts of patients, and rounds them. See compareReleases.
type storing struct {
	name, kind string
	statements []string
}

// storings begins with the view, which the copies must equal, and the table whose types say which digits are stored.
func storings() []storing {
	return []storing{
		{"viewed", "VIEW", []string{"CREATE VIEW viewed AS QUERY"}},
		{"created", "TABLE", []string{"CREATE TABLE created AS QUERY"}},
		{"inserted", "TABLE", []string{"CREATE TABLE inserted LIKE created", "INSERT INTO inserted QUERY"}},
		{"temporarily", "TEMPORARY TABLE", []string{"CREATE TEMPORARY TABLE temporarily AS QUERY"}},
		{"summarized", "MATERIALIZED VIEW", []string{"CREATE SNAPSHOT VIEW summarized AS QUERY"}},
	}
}

// storer is the connection on which one query is stored.
type storer struct {
	engine     *planner.Engine
	zone       string
	connection *planner.Connection
}

func (s *storer) run(ctx context.Context, sql string) (*result, error) {
	accept := planner.AllMistakes() + ",limits-as-values" // the copies must agree on the bare numbers too
	req := &planner.Request{SQL: sql, Zone: s.zone, Connection: s.connection, Accept: accept}
	res, err := s.engine.Query(ctx, req)
	if err != nil {
		return nil, fmt.Errorf("%.200s: %w", sql, err)
	}
	return readResult(ctx, res, false)
}

// checkStored stores a query in every way, and asks the same questions of the copies and of a view.
func (a *assay) checkStored(ctx context.Context, q query, direct *result) verdict {
	s := &storer{engine: a.node.Engine(), zone: q.zone(), connection: &planner.Connection{}}
	defer s.engine.Connect(s.connection)()
	defer s.dropAll(ctx, storings())

	for _, way := range storings() {
		for _, statement := range way.statements {
			if _, err := s.run(ctx, strings.Replace(statement, "QUERY", q.sql(), 1)); err != nil {
				return verdict{fault: storingRefused, detail: err.Error()}
			}
		}
	}

	detail, err := s.compare(ctx, direct)
	if err == nil && detail == "" {
		detail, err = s.compareReleases(ctx, direct.fields)
	}
	if err != nil {
		return verdict{fault: storingRefused, detail: err.Error()}
	} else if detail != "" {
		return verdict{fault: storedDiffers, detail: detail}
	}
	return verdict{}
}

func (s *storer) dropAll(ctx context.Context, ways []storing) {
	for _, way := range ways {
		_, _ = s.run(ctx, "DROP "+way.kind+" IF EXISTS "+way.name) // or else the next CREATE fails
	}
}

func (s *storer) compare(ctx context.Context, direct *result) (difference string, err error) {
	viewed, err := s.run(ctx, "SELECT * FROM viewed")
	if err != nil {
		return "", err
	}
	if d := firstDifference(viewed.rows, slices.Sorted(slices.Values(direct.rows)), identical); d != "" {
		return "viewed: " + d, nil
	}
	created, err := s.run(ctx, "SELECT * FROM created LIMIT 0")
	if err != nil {
		return "", err
	}

	return s.askAll(ctx, created.fields, storings())
}

// askAll compares the answers of some copies with those of the first.
func (s *storer) askAll(ctx context.Context, fields []batch.Field, ways []storing) (difference string, _ error) {
	for _, question := range furtherQuestions(fields) {
		var want *result
		for _, way := range ways {
			got, err := s.run(ctx, question+way.name)
			if err != nil {
				return "", err
			}
			want = cmp.Or(want, got)
			if d := firstDifference(got.rows, want.rows, identical); d != "" {
				return question + way.name + ": " + d, nil
			}
		}
	}
	return "", nil
}

// furtherQuestions returns queries that lack only a table's name. They depend on what a plain SELECT does not show:
// further digits, signs, collations, and the order of durations.
func furtherQuestions(fields []batch.Field) []string {
	each, all := []string{}, []string{"COUNT(*)"}
	for _, f := range fields {
		c := "`" + f.Name + "`"
		switch {
		case strings.Contains(f.Name, "__"): // a companion
			continue
		case f.Name == "result":
			each = append(each, "AS_REPORTED(result), CERTAINLY_BELOW(result, 61), CERTAINLY_ABOVE(30, result)")
		case f.Name == "rate":
			c = "ROUND(rate * 100000, 2)"
		case f.Name == "waited":
			each = append(each, "waited > '6:00:00'")
		case f.Type.Kind == schema.Decimal:
			c = fmt.Sprintf("CAST(%s AS %s)", c, f.Type)
		case f.Type.IsText():
			each = append(each, c+" = UPPER("+c+"), "+c+" < 'h'")
		}
		each, all = append(each, c), append(all, "COUNT(DISTINCT "+c+"), MAX("+c+")")
	}
	return []string{"SELECT " + strings.Join(each, ", ") + " FROM ", "SELECT " + strings.Join(all, ", ") + " FROM "}
}
