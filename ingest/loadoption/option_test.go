package loadoption_test

import (
	"slices"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/loadoption"
)

// parse parses one option, and counts how often the parsers ask for each.
func parse(o loadoption.Option, value string) (asked map[string]int, err error) {
	asked = map[string]int{}
	given := map[string]string{}
	if o.Group == loadoption.Split {
		given["split"] = "month"
	}
	given[o.Name] = value
	get := func(name string) string {
		asked[name]++
		return given[name]
	}

	req, err := ingest.ParseRequest(get)
	if err == nil {
		_, err = ingest.ParseSplit(req, get)
	}
	return asked, err
}

func TestParsersFollowTheTable(t *testing.T) {
	for _, o := range loadoption.All() {
		if o.Meaning == "" || (o.Values == nil) == (o.Example == "") {
			t.Errorf("%s needs a meaning, and either values or an example", o.Name)
		}
		if o.Group == loadoption.Route {
			continue
		}
		if _, err := parse(o, "other"); o.Values != nil && err == nil {
			t.Errorf("%s takes a value that is not on its list", o.Name)
		}

		values := slices.Concat(o.Values, o.Aliases)
		if o.Example != "" {
			values = []string{o.Example}
		}
		for _, value := range values {
			asked, err := parse(o, value)
			if err != nil || asked[o.Name] < 2 { // every option is read once, just to be recorded
				t.Errorf("%s=%s is refused or ignored: %v", o.Name, value, err)
			}
			for name := range asked {
				if _, ok := loadoption.Lookup(name); !ok {
					t.Fatalf("the table lacks %s", name)
				}
			}
		}
	}
}
