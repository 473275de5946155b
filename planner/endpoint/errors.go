package endpoint

import (
	"slices"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
)

// conceal returns what the caller may learn of the query's error, whose text can quote the SQL or a value that it read.
func (c *Call) conceal(err error) error {
	e := errs.As(err)
	switch {
	case e == nil || !c.conceals || isAboutLimits(e):
		return err // the text of an unclassified error is never sent
	case runsAsOwner(c.def) && c.caller.Policy().HasEnded(c.def.Owner.Study):
		return c.def.Object().CheckOwner(c.caller.Policy())
	case e.Code == errcode.StudyAmbiguous:
		return errs.New(e.Kind, e.Code, "endpoint %q does not say through which study it reads", c.def.Name).
			WithHint("%s", e.Hint)
	case runsAsOwner(c.def) && slices.Contains([]errs.Kind{errs.Denied, errs.Unauthed, errs.NotFound}, e.Kind):
		return errs.New(errs.Denied, "access-denied", "the owner of endpoint %q can no longer run it", c.def.Name).
			WithHint("%s", c.def.Object().Remedy())
	}
	return errs.New(e.Kind, e.Code, "the query of endpoint %q failed, and the details are withheld", c.def.Name).
		WithHint("whoever gave you the endpoint sees them by running its query")
}

func isAboutLimits(e *errs.Error) bool {
	return slices.Contains([]errs.Kind{errs.Busy, errs.Timeout, errs.Canceled}, e.Kind) ||
		e.Code == errcode.ScanLimitExceeded || e.Code == errcode.RowLimitExceeded
}

// blameValue recognizes a value that has its declared type but does not fit its place, such as -1 in LIMIT :n.
// For other errors it returns nil.
func (c *Call) blameValue(err error) error {
	e := errs.As(err)
	if e == nil || e.Kind != errs.Meaning || e.SQL == nil {
		return nil
	}

	var names []string
	_, needs, _ := sqlparse.ParseNeeds(c.def.Body.SQL, sqlparse.Options{})
	for _, use := range needs.Named {
		if e.SQL.Offset <= use.Offset && use.Offset < e.SQL.Offset+e.SQL.Length {
			names = append(names, use.Name)
		}
	}
	if len(slices.Compact(names)) != 1 {
		return nil
	}

	blame := errParameter("bad-parameter", names[0], "has a value that the query cannot use")
	if !c.conceals {
		blame.Hint = e.Detail
	}
	return blame
}
