package planner

import (
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// R, pandas and most other drivers show errors but no warnings. For a user, role or study with strict warnings, an
// answer whose numbers may be wrong is therefore an error in such a client.

const acceptVariable = "assay_accept"

// strictCodes are the warnings that become errors.
var strictCodes = []string{"mixed-units", "limits-as-values", "words-as-null", "not-copied"}

// acceptableCodes has also the warning of which refuseUnchosenStudy makes only some cases an error.
var acceptableCodes = slices.Concat(strictCodes, []string{codeStudyNotChosen}, mistakeCodes)

func splitCodes(list string) []string {
	return strings.Fields(strings.ToLower(strings.ReplaceAll(list, ",", " ")))
}

// CheckAccepted refuses a Request.Accept with a code that is never an error, which is probably mistyped.
func CheckAccepted(list string) error {
	for _, code := range splitCodes(list) {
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
	return schema.TextValue(strings.Join(splitCodes(v.S), ",")), nil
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

// hidesWarnings reports whether the statement gives an answer to a client that would not show its warnings.
func (s *execution) hidesWarnings() bool {
	return s.req.HidesWarnings && !s.req.DryRun && s.footprint.Kind != "explain"
}

func (s *execution) acceptedCodes() []string {
	return splitCodes(s.req.Accept + "," + s.settings()[acceptVariable].S)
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

// refuseDoubtful returns an error for the warnings so far that are strict and have not been accepted.
func (s *execution) refuseDoubtful() error {
	if !s.hidesWarnings() || s.footprint.empty {
		return nil
	}

	accepted := s.acceptedCodes()
	var doubts []string
	for _, w := range s.warnings {
		if slices.Contains(strictCodes, w.Code) && !slices.Contains(accepted, w.Code) {
			accepted = append(accepted, w.Code) // the hint must not take back what is accepted already
			doubts = append(doubts, w.Message)
		}
	}
	if len(doubts) == 0 || !s.hasStrictWarnings() {
		return nil
	}

	// Drivers cut a message off after 512 bytes, so the way to accept it comes first.
	return errs.New(errs.Meaning, "doubtful-answer", "the answer is doubtful (SET assay_accept = '%s' accepts it): %s",
		strings.Join(accepted, ","), strings.Join(doubts, "; and ")).
		WithHint("change the query, or accept the warning; over HTTP, name it in accept=")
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
