package endpoint

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/jsontypes/saved"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

const maxParameters = 100

// Engine runs SQL.
type Engine interface {
	Query(ctx context.Context, req *planner.Request) (*planner.Result, error)
}

func errDefinition(format string, args ...any) *errs.Error {
	return errs.New(errs.Invalid, "bad-endpoint", format, args...)
}

// Check fills in a definition's defaults and validates it. It binds the query with the rights of the context's
// principal, and reads no data.
// It returns the study in which the query would run.
func Check(ctx context.Context, engine Engine, e *saved.Endpoint) (access.StudyRef, error) {
	e.RunAs = cmp.Or(e.RunAs, saved.RunAsCaller)
	e.Parameters = append([]saved.Parameter{}, e.Parameters...)
	if e.RunAs != saved.RunAsCaller && e.RunAs != saved.RunAsOwner {
		return "", errDefinition(`run_as is "caller" or "owner", not %.40q`, e.RunAs)
	}
	if err := checkStatement(e); err != nil {
		return "", err
	}

	samples, err := checkParameters(e)
	if err != nil {
		return "", err
	}
	study, err := describe(ctx, engine, e, samples)
	if err != nil || len(samples) == len(e.Parameters) {
		return study, err
	}

	// While a value is missing, the planner reports only wrong names. A missing GROUP BY shows with NULL too.
	for _, p := range e.Parameters {
		if _, ok := samples[p.Name]; !ok {
			samples[p.Name] = nil
		}
	}
	withNulls, err := describe(ctx, engine, e, samples)
	if fault := errs.As(err); fault != nil && fault.Code == errcode.NotGrouped {
		return "", fault
	}
	return cmp.Or(study, withNulls), nil
}

func describe(ctx context.Context, engine Engine, e *saved.Endpoint, samples map[string]any) (access.StudyRef, error) {
	res, err := engine.Query(ctx, &planner.Request{
		SQL: e.SQL, Params: samples, Zone: cmp.Or(e.Zone, "UTC"), Database: e.Database, Describe: true, ReadOnly: true,
	})
	if err != nil {
		return "", err
	}
	return res.Study, res.Close()
}

func checkStatement(e *saved.Endpoint) error {
	stmt, needs, err := sqlparse.ParseNeeds(e.SQL, sqlparse.Options{})
	if err != nil {
		return err
	}

	switch _, isQuery := stmt.(sqlparse.Query); {
	case !isQuery:
		return errDefinition("the sql of an endpoint must be one query, such as a SELECT")
	case needs.Params > 0 || len(needs.Variables) > 0:
		return errDefinition("an endpoint cannot use ? or @variables").WithHint("write :name, and declare it")
	case len(e.Parameters) > maxParameters:
		return errDefinition("an endpoint has at most %d parameters", maxParameters)
	}
	return checkNames(e, needs.Named)
}

// checkNames also refuses a parameter that the query ignores, because callers would believe that it filters.
func checkNames(e *saved.Endpoint, uses []sqlparse.Param) error {
	declared := map[string]bool{}
	for _, p := range e.Parameters {
		if declared[p.Name] {
			return errDefinition("parameter %.70q is declared twice", p.Name)
		}
		declared[p.Name] = true
	}

	for _, use := range uses {
		if !declared[use.Name] {
			return errDefinition("parameter %q is not declared", use.Name).At(sqlparse.Locate(e.SQL, use.Pos)).
				WithHint("add its name and type to the parameters")
		}
	}
	for _, p := range e.Parameters {
		if !slices.ContainsFunc(uses, func(use sqlparse.Param) bool { return use.Name == p.Name }) {
			return errDefinition("parameter %.70q does not occur in the query", p.Name)
		}
	}
	return nil
}

// checkParameters returns values with which to bind the query, for the parameters that suggest one.
func checkParameters(e *saved.Endpoint) (samples map[string]any, _ error) {
	zone, err := zoneOf(e.Zone)
	if err != nil {
		return nil, err
	}

	samples = map[string]any{}
	for _, declared := range e.Parameters {
		p, err := compile(declared, zone)
		if err != nil {
			return nil, err
		}
		if e.RunAs == saved.RunAsOwner && len(p.allowed) == 0 && p.typ.Kind != schema.Boolean {
			return nil, errDefinition(`parameter %q needs "allowed" values to run with the owner's rights`, p.Name).
				WithHint("with free values, a caller could single out one patient")
		}

		switch allowed, _ := scalarTexts(p.Allowed); {
		case p.Default != nil && string(p.Default) != "null":
			samples[p.Name], err = p.bindDefault()
		case len(allowed) > 0:
			samples[p.Name], err = p.bind(allowed[:1])
		case p.List:
			samples[p.Name] = []any{nil}
		}
		if err != nil {
			return nil, err
		}
	}
	return samples, nil
}

func zoneOf(name string) (*time.Location, error) {
	zone, err := expr.Location(name)
	if err != nil {
		return nil, errs.New(errs.Invalid, "bad-parameter", "tz %.70q is not a known time zone", name).
			WithHint("use an IANA name like Europe/Berlin, or an offset like +01:00")
	}
	return zone, nil
}
