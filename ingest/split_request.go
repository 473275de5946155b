package ingest

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/check"
	"github.com/assaydb/assay/ingest/loadoption"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/errs"
)

// SplitParameters lists the parameters that ParseSplit reads.
func SplitParameters() []string {
	return loadoption.Names(loadoption.Split)
}

// SplitOptions say how an upload is divided into one delivery per period.
type SplitOptions struct {
	Unit    calendar.Unit
	Column  string            // dates the rows; if it is set, names of files are not looked at
	Periods map[string]string // by name of a part: its period, or "" to leave it out
	Replace []string          // periods that may be replaced, besides all under ModeReplace
	Append  []string          // periods to which their parts are added, whatever the mode
	After   []check.Rehearsed // of the uploads that will be loaded before this one; only a rehearsal looks at them

	// Taken, unless nil, is shared by the uploads of one batch, so that none replaces a period that another has just
	// filled. It maps source and period to the name of the part.
	Taken map[[2]string]string
}

// ParseSplit parses the parameters that divide a request. It returns nil if there are none.
func ParseSplit(req *Request, get func(name string) string) (*SplitOptions, error) {
	given := slices.DeleteFunc(SplitParameters(), func(name string) bool { return get(name) == "" })
	if len(given) == 0 {
		return nil, nil
	}

	o := &SplitOptions{Unit: calendar.Unit(strings.ToLower(get("split"))), Column: get("split_column")}
	if err := loadoption.Check("split", string(o.Unit)); err != nil {
		return nil, err
	}
	switch {
	case o.Unit == "":
		return nil, errs.New(errs.Invalid, "bad-parameter", "%s= needs split=", given[0]).WithHint("add split=month")
	case req.Period != "" || !req.Amends.IsZero() || req.Reference:
		return nil, errs.New(errs.Invalid, "bad-parameter",
			"split= finds the periods itself, so it does not go with period=, amends= or reference=")
	}

	var err error
	if o.Periods, err = parsePeriods(get("periods")); err != nil {
		return nil, err
	}
	for name, list := range map[string]*[]string{"replace": &o.Replace, "append": &o.Append} {
		for period := range strings.SplitSeq(get(name), ",") {
			if p, ok := calendar.Parse(period); ok {
				*list = append(*list, p.String())
			} else if period != "" {
				return nil, loadoption.BadValue(name, period, "periods separated by commas, such as 2025-01,2025-02")
			}
		}
	}
	for _, period := range o.Append {
		if slices.Contains(o.Replace, period) {
			return nil, loadoption.BadValue("append", period, "a period that replace= does not name too")
		}
	}

	for _, name := range given {
		if req.params != nil {
			req.params[name] = get(name)
		}
	}
	return o, nil
}

// parsePeriods parses periods=, which is a list such as a.csv:2025-01|notes.txt: or a JSON object.
func parsePeriods(text string) (map[string]string, error) {
	periods := map[string]string{}
	bad := loadoption.BadValue("periods", text, "PART:PERIOD pairs separated by |, or a JSON object")
	if strings.HasPrefix(text, "{") {
		if json.Unmarshal([]byte(text), &periods) != nil {
			return nil, bad
		}
	} else if text != "" {
		for pair := range strings.SplitSeq(text, "|") {
			at := strings.LastIndexByte(pair, ':')
			if at < 0 {
				return nil, bad
			}
			periods[pair[:at]] = strings.TrimSpace(pair[at+1:])
		}
	}

	for name, period := range periods {
		p, ok := calendar.Parse(period)
		if ok {
			periods[name] = p.String()
		} else if period != "" {
			return nil, loadoption.BadValue("periods", period, "periods such as 2025-01")
		}
	}
	return periods, nil
}
