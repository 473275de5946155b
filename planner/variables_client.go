package planner

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/assaydb/assay/planner/sessions"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// assign sets a system variable, along with the state that depends on it.
func (s *variableSetter) assign(next *sessions.State, x sqlparse.Setting, v schema.Value) error {
	switch x.Name {
	case "autocommit":
		was := next.Autocommit()
		err := s.store(next, x, v)
		if !was && next.Autocommit() {
			next.EndTransaction()
		}
		return err
	case "transaction_read_only", "tx_read_only":
		if x.NextTransaction && x.Value != nil {
			on, err := s.onOrOff(x, v)
			next.SetReadOnly(on.I != 0)
			return err
		}
		return s.storeAs(next, x, v, "transaction_read_only", "tx_read_only")
	case "transaction_isolation", "tx_isolation":
		return s.storeAs(next, x, v, "transaction_isolation", "tx_isolation")
	case dialectSynonym:
		return s.storeAs(next, x, v, dialectVariable)
	case "names", "charset":
		if s.connected {
			return s.storeAs(next, x, v, sessions.ClientCharset, sessions.ResultCharset)
		}
	case "max_statement_time": // MariaDB's name, in seconds
		if seconds, err := strconv.ParseFloat(v.String(), 64); err == nil && seconds >= 0 {
			v = intValue(int64(min(math.Ceil(seconds*1000), math.MaxInt32)))
		}
		return s.storeAs(next, x, v, "max_execution_time")
	}
	return s.store(next, x, v)
}

func (s *variableSetter) storeAs(next *sessions.State, x sqlparse.Setting, v schema.Value, names ...string) error {
	for _, x.Name = range names {
		if err := s.store(next, x, v); err != nil {
			return err
		}
	}
	return nil
}

func (s *variableSetter) onOrOff(x sqlparse.Setting, v schema.Value) (schema.Value, error) {
	switch strings.ToLower(v.String()) {
	case "1", "on", "true":
		return intValue(1), nil
	case "0", "off", "false":
		return intValue(0), nil
	}
	return v, s.wrongValue(x, v, "use ON or OFF")
}

func (s *variableSetter) oneOf(choices ...string) variableCheck {
	return func(x sqlparse.Setting, v schema.Value) (schema.Value, error) {
		for _, choice := range choices {
			if strings.EqualFold(v.S, choice) {
				return schema.TextValue(choice), nil
			}
		}
		return v, s.wrongValue(x, v, "use one of "+strings.Join(choices, ", "))
	}
}

// characterSet accepts UTF-8 under its several names, and latin1, which a MySQL connection converts.
func (s *variableSetter) characterSet(x sqlparse.Setting, v schema.Value) (schema.Value, error) {
	if v.Null && x.Name == "character_set_results" ||
		slices.Contains([]string{"utf8mb4", "utf8mb3", "utf8", "binary"}, strings.ToLower(v.S)) {
		return system.Variables()[x.Name], nil
	}
	// Only a MySQL client encodes as it announces.
	if s.connected && strings.EqualFold(v.S, sessions.Latin1) {
		return schema.TextValue(sessions.Latin1), nil
	}
	if !s.connected || strings.EqualFold(v.S, "ascii") {
		s.onWarning(Warning{Code: "variable-ignored", Message: "all text is UTF-8, not " + v.S})
		return system.Variables()[x.Name], nil
	}
	return v, sqlparse.Errorf(s.sql, x.Value.Position(), errs.Meaning, "bad-variable", 1115,
		"the character set %q is not supported", v.String()).WithHint("all text is UTF-8; connect with utf8mb4")
}

// onlyDefault refuses to change a variable that would change results in MySQL and cannot here.
func (s *variableSetter) onlyDefault(x sqlparse.Setting, v schema.Value) (schema.Value, error) {
	fixed := system.Variables()[x.Name]
	if !strings.EqualFold(v.String(), fixed.String()) {
		return v, s.wrongValue(x, v, "only "+fixed.String()+" is supported")
	}
	return fixed, nil
}
