package server_test

import (
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/assaydb/assay/http/api"
)

// runCards returns the rows of each card by its title, under the choices for the dashboard's filters.
func (c *consortium) runCards(caller string, d api.Dashboard, choices map[string]any) map[string]string {
	c.t.Helper()
	rows := map[string]string{}
	for _, card := range d.Cards {
		filters := []api.Filter{}
		for _, f := range d.Filters {
			filter := api.Filter{Name: f.Name, Column: f.Column}
			if value, ok := choices[f.Name]; ok {
				filter.Values = []any{value}
			}
			if !slices.Contains(card.Ignores, f.Name) {
				filters = append(filters, filter)
			}
		}

		got, a := c.filtered(caller, card.SQL, `"filters":`+string(api.MustMarshal(filters)))
		warnings := strings.Join(a.header.Values(api.WarningHeader), "; ")
		if a.status != 200 || regexp.MustCompile("mixed-|filter-|bare-|unmapped-").MatchString(warnings) {
			c.t.Errorf("%s: %s %s", card.SQL, a.body, warnings)
		}
		rows[card.Title] = regexp.MustCompile(`\.0+\b|(\.\d*[1-9])0+\b`).ReplaceAllString(got, "$1")
	}
	return rows
}

func TestFirstDashboard(t *testing.T) {
	c := newConsortium(t, setup{})
	c.administer("POST /v1/sql CREATE TABLE `labs {value}` " +
		"(code TEXT, `the value` DOUBLE, unit TEXT, low INT, high INT)")
	path := "/v1/tables/" + url.PathEscape("labs {value}")
	for slot, rows := range map[string]string{
		"H1&period=2025-01": "K,4,mmol,3,5\nK,6,mmol,3,5\nK,200,mg,,\nNA,140,mmol,135,145\n",
		"H1&period=2025-02": "K,2,mmol,3,\nK,,mmol,3,5\n",
		"H2&period=2025-01": "K,3,mmol,3,5\n",
	} {
		c.administer("PUT " + path + "/load?source=" + slot + " code,the value,unit,low,high\n" + rows)
	}
	analyst := c.as("analyst")
	analyst.expect("POST "+path+"/dashboard", 404, "no-measure")

	c.administer("PUT " + path + `/measure {"test":"code","value":"the value"}`)
	plain := bodyAs[api.Dashboard](t, analyst.expect("POST "+path+"/dashboard", 201, `"name":"labs-value-overview"`))
	analyst.expect("POST "+path+"/dashboard", 200, `"name":"labs-value-overview"`)
	titles := slices.Sorted(maps.Keys(c.runCards("analyst", plain, nil)))
	if got := strings.Join(titles, ", "); got != "Hospitals, One hospital against the rest, Percentiles over time, "+
		"Results, Volume" {
		t.Errorf("without units, ranges and expectations it has %s", got)
	}

	c.administer("PUT "+path+"/expectations "+expectations,
		"PUT "+path+`/measure {"test":"code","value":"the value","unit":"unit","ref_low":"low","ref_high":"high"}`)
	full := bodyAs[api.Dashboard](t, analyst.expect("POST "+path+"/dashboard", 201, "overview-2"))
	want := map[string]string{
		"Results": "6", "Hospitals": "2", "Outside the range": "50", "Completeness": "75",
		"Percentiles over time": "2025-01,3.1,3.5,4,5,5.8,K,mmol 2025-02,2,2,2,2,2,K,mmol",
		"One hospital against the rest": "2025-01,All others,3,K,mmol 2025-01,H1,5,K,mmol " +
			"2025-02,H1,2,K,mmol",
		"Outside the reference range, over time":   "2025-01,33.3,3 2025-02,100,1",
		"Outside the reference range, by hospital": "H1,66.7,3,20.8,93.9 H2,0,1,0,79.3",
		"Volume":                 "2025-01,4 2025-02,2",
		"Completeness over time": "2025-01,100,0 2025-02,50,1",
		"Units of this test":     "K,mmol,4,2.15,2.75,3.5,4.5,5.7 K,mg,1,200,200,200,200,200",
	}
	if diff := cmp.Diff(want, c.runCards("analyst", full, map[string]any{"test": "K", "unit": "mmol"})); diff != "" {
		t.Error(diff)
	}

	chosen := c.runCards("analyst", full, map[string]any{"test": "K", "unit": "mmol", "hospital": "H2"})
	got := chosen["One hospital against the rest"]
	if !strings.HasPrefix(got, "2025-01,All others,5,K,mmol 2025-01,H2,3,") {
		t.Errorf("H2 against the rest: %s", got)
	}
	own := c.runCards("h2", full, map[string]any{"test": "K", "unit": "mmol"})
	if own["Results"] != "1" || own["Completeness"] != "50" || strings.Contains(fmt.Sprint(own), "H1") {
		t.Errorf("a hospital sees %v", own)
	}
	unfiltered := c.runCards("analyst", full, nil)["Percentiles over time"]
	if strings.Count(unfiltered, "2025-01") != 3 {
		t.Errorf("without filters, tests or units are mixed: %s", unfiltered)
	}
}

func TestFirstDashboardOfOneFile(t *testing.T) {
	c := newConsortium(t, setup{})
	c.administer("PUT /v1/tables/chosen/load?source=H1&period=all born,taken,test,test_name,value\n"+
		"1950-01-01,2024-03-05,K,potassium,4\n1950-01-01,2025-03-05,K,potassium,<2\n",
		`PUT /v1/tables/chosen {"no_subject":true}`, `PUT /v1/tables/chosen/measure {"test":"test","value":"value"}`)
	made := c.as("analyst").expect("POST /v1/tables/chosen/dashboard", 201, `"names":"test_name"`)
	d := bodyAs[api.Dashboard](t, made)
	if got := c.runCards("analyst", d, map[string]any{"test": "K"})["Volume"]; got != "2024-03,1 2025-03,1" {
		t.Errorf("the volume is %s", got)
	}
}

func TestFirstDashboardOfPartlyMappedResults(t *testing.T) {
	c := newConsortium(t, setup{})
	const load, header = "PUT /v1/tables/chem/load?period=2025-01&source=", " patient,test,value,unit\n"
	c.administer("POST /v1/sql CREATE TABLE chem (patient TEXT, test TEXT, value DECIMAL(9,2), unit TEXT) "+
		"SUBJECT (patient) PER SOURCE",
		load+"H1"+header+"1,2160-0,1,mg\n1,K,4,mmol\n", load+"H2"+header+"1,KREA,300,umol\n2,KREA,9,g\n",
		`PUT /v1/tables/chem/measure {"test":"test","value":"value","unit":"unit"}`, "PUT /v1/tables/chem/standard {}",
		"PUT /v1/tables/chem_mapping/load test,unit,code,standard_unit,factor\nKREA,umol,2160-0,mg,0.01\n",
		"POST /v1/sql GRANT SELECT ON chem TO analyst")
	analyst := c.as("analyst")
	d := bodyAs[api.Dashboard](t, analyst.expect("POST /v1/tables/chem/dashboard", 201, "chem_standard"))

	got := c.runCards("analyst", d, map[string]any{"test": "2160-0", "unit": "mg"})
	const units = "2160-0,mg,2,1.1,1.5,2,2.5,2.9 2160-0,g (not mapped),1,9,9,9,9,9"
	if got["Results"] != "3" || got["Patients"] != "3" || got["Units of this test"] != units {
		t.Errorf("creatinine: %v", got)
	}
	if got := c.runCards("analyst", d, map[string]any{"test": "K", "unit": "mmol"}); got["Results"] != "1" {
		t.Errorf("a test without a mapping: %v", got)
	}

	for where, want := range map[string]string{
		"code_best = '2160-0'": "mixed-units", "code_best = 'K'": "", "unit_best = 'mg'": "",
	} {
		_, a := c.filtered("analyst", "SELECT AVG(value_best) FROM chem_standard WHERE "+where, `"filters":[]`)
		if regexp.MustCompile(`mixed-\w+`).FindString(a.body) != want {
			t.Errorf("%s gives %s", where, a.body)
		}
	}

	c.administer("PUT /v1/dashboards/chem-overview/shares/hospital")
	analyst.expect("GET /v1/dashboards/chem-overview/blocked", 200, `"title":"Results","tables":["chem_mapping"]`)
	c.administer("POST /v1/sql GRANT SELECT ON chem_mapping TO hospital")
	analyst.expect("GET /v1/dashboards/chem-overview/blocked", 200, `"items":[]`)
}

func TestFilterNamesTheTableThatItMisses(t *testing.T) {
	c := newConsortium(t, setup{})
	c.administer("PUT /v1/tables/chem/load?period=2025-01&source=H1 n\n1\n",
		"POST /v1/sql CREATE SQL SECURITY DEFINER VIEW total AS SELECT COUNT(*) AS n FROM chem",
		"POST /v1/sql GRANT SELECT ON total TO analyst")
	_, a := c.filtered("analyst", "SELECT COUNT(*) / (SELECT n FROM total) FROM chem",
		`"filters":[{"column":"_source","values":["H1"]}]`)
	if got := a.header.Get(api.WarningHeader); !strings.Contains(got, "leaves total whole") {
		t.Errorf("the warning is %q: %s", got, a.body)
	}
}
