package planner

import (
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// A stored cell is returned as it is, and a computed figure is right or refused. So a doubt about a figure is an error
// for everybody, and one about a cell that lacks its unit or sign is a warning. R, pandas and most other drivers show
// no warnings. For a user, role or study with strict warnings, those are errors too in such a client.

const (
	acceptVariable = "assay_accept"
	codeNotCopied  = "not-copied" // the binder knows without a probe that it holds
)

// strictCodes are the warnings that strictness turns into errors.
var strictCodes = []string{doubt.MixedUnits, doubt.Limits, doubt.Words}

// acceptableCodes are those of all warnings that can be errors.
var acceptableCodes = slices.Concat(
	strictCodes, []string{doubt.Unmapped, codeNotCopied, codeStudyNotChosen}, mistakeCodes)

// AcceptAll is the Request.Accept of a caller that judges the doubts by itself.
var AcceptAll = strings.Join(acceptableCodes, ",")

// CheckAccepted refuses a Request.Accept with a code that is never an error, which is probably mistyped.
func CheckAccepted(list string) error {
	for _, code := range sqlparse.SplitCodes(list) {
		if !slices.Contains(acceptableCodes, code) {
			return errs.New(errs.Invalid, "bad-parameter", "there is no warning %.40q to accept", code).
				WithHint("list some of %s", strings.Join(acceptableCodes, ", "))
		}
	}
	return nil
}

func (s *variableSetter) acceptedWarnings(x sqlparse.Setting, v schema.Value) (schema.Value, error) {
	if !v.Type.IsText() || CheckAccepted(v.S) != nil {
		return v, s.wrongValue(x, v, "list some of "+strings.Join(acceptableCodes, ", "))
	}
	return schema.TextValue(strings.Join(sqlparse.SplitCodes(v.S), ",")), nil
}

// hasStrictWarnings must be called after binding, which finds the study through which the statement reads.
func (s *execution) hasStrictWarnings() bool {
	rights := s.guard.Rights()
	studies := s.decisions().Own().Studies(rights.Policy())
	return rights.Limits().StrictWarnings || slices.ContainsFunc(studies, s.isStrictStudy)
}

func (s *execution) isStrictStudy(name string) bool {
	role := s.guard.Rights().Policy().StudyOf(name)
	return role != nil && role.Study.StrictWarnings
}

// givesAnswer is false for a statement that only tells what it would do.
func (s *execution) givesAnswer() bool { return !s.req.DryRun && s.footprint.Kind != "explain" }

// hidesWarnings reports whether the statement gives an answer to a client that would not show its warnings.
func (s *execution) hidesWarnings() bool { return s.req.HidesWarnings && s.givesAnswer() }

// acceptedCodes returns what the request, the session and the statement's own text accept, as a sorted set.
func (s *execution) acceptedCodes() []string {
	lists := []string{s.req.Accept, s.settings()[acceptVariable].S, s.needs.Accept}
	return slices.Compact(slices.Sorted(slices.Values(sqlparse.SplitCodes(strings.Join(lists, ",")))))
}

// mayRefuse reports whether the statement has an answer that a doubt with some code can keep from its reader.
func (s *execution) mayRefuse(code string) bool {
	return s.givesAnswer() && !s.footprint.empty && !slices.Contains(s.acceptedCodes(), code)
}

// returnsNoRows recognizes LIMIT 0 and WHERE 0 = 1, with which clients ask for the columns of a query.
func returnsNoRows(n logical.Node) bool {
	switch n := n.(type) {
	case *logical.Values:
		return len(n.Rows) == 0
	case *logical.Limit:
		return n.Count == 0 || returnsNoRows(n.Input)
	case *logical.Sort:
		return n.Count == 0 || returnsNoRows(n.Input)
	case *logical.Project:
		return returnsNoRows(n.Input)
	}
	return false
}

// refuseDoubtful returns an error for the warnings so far that are errors and have not been accepted.
func (s *execution) refuseDoubtful() error {
	var found Doubts
	for _, w := range s.warnings {
		isStrict := slices.Contains(strictCodes, w.Code) && s.hidesWarnings() && s.hasStrictWarnings()
		if (isStrict || w.Code == codeNotCopied) && s.mayRefuse(w.Code) {
			found.add(w, "")
		}
	}
	return s.refuse(&found)
}

// refuse returns nil if nothing was found.
func (s *execution) refuse(found *Doubts) error {
	if len(found.Warnings) == 0 {
		return nil
	}
	found.accepts = append(s.acceptedCodes(), found.accepts...) // the way out must not take back what is accepted
	return found.refusal()
}

// RecentWarning is a warning of an earlier statement. Drivers send COMMIT or ROLLBACK unasked, which empties the list
// of SHOW WARNINGS before their user can read it.
type RecentWarning struct {
	At            time.Time
	Code, Message string
}

func showRecentWarnings(list []RecentWarning) *logical.Values {
	v := textTable([]string{"Time", "Code", "Message"})
	for _, w := range slices.Backward(list) {
		v.Rows = append(v.Rows, textValues(w.At.UTC().Format(time.RFC3339), w.Code, w.Message))
	}
	return v
}
