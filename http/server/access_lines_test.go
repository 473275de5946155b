package server_test

import (
	"strings"
	"sync/atomic"
	"testing"

	"github.com/assaydb/assay/http/api"
)

// withholds checks that a request has a status and a part, and does not show the canary.
func (c *consortium) withholds(caller, request string, status int, part string) {
	c.t.Helper()
	if a := c.as(caller).expect(request, status, part); strings.Contains(a.body, "canary") {
		c.t.Errorf("%s: %s: %s", caller, request, a.body)
	}
}

func TestRawLinesNeedLoadOrApprove(t *testing.T) {
	c := newConsortium(t, setup{})
	c.administer("POST /v1/sql GRANT analyst TO h2", "POST /v1/sql GRANT APPROVE ON labs TO nobody")
	job := c.loadAsJob("h1", "source=H1&period=p&skip=1",
		"canary export\n"+labHeader+"H1,a,1\nH1,canary,too,many\nH1,b,2\n")
	listed := bodyAs[api.Page[api.Delivery]](t, c.try("h1", "GET /v1/tables/labs/deliveries"))
	receipt := "GET /v1/deliveries/" + listed.Items[0].ID.String()

	for _, caller := range []string{"analyst", "h2"} {
		c.withholds(caller, receipt, 200, `"lines_withheld":true`)
		c.withholds(caller, receipt+"?format=table", 200, "LOAD or APPROVE")
		c.withholds(caller, receipt+"/rejects", 403, "LOAD or APPROVE")
		c.withholds(caller, "GET /v1/jobs/"+job, 404, "")
	}

	c.deliver("h1", "H1", "p", "H1,c,3\n")
	c.as("h1").expect("GET /v1/jobs/"+job, 200, "canary")
	for _, caller := range []string{"h1", "nobody"} {
		c.as(caller).expect(receipt, 200, "canary export")
		c.as(caller).expect(receipt+"/resend.csv", 200, "canary")
		c.administer("POST /v1/sql REVOKE HISTORY ON labs FROM " + caller)
		c.withholds(caller, receipt, 403, "HISTORY")
		c.withholds(caller, receipt+"/rejects", 403, "HISTORY")
	}
	c.withholds("h1", "GET /v1/jobs/"+job, 200, "SUCCEEDED")
}

func TestStoredLiteralsAreHidden(t *testing.T) {
	var earlier atomic.Bool
	c := newConsortium(t, setup{keepLiterals: &earlier})
	for _, rest := range []string{
		`'it''s a canary', "canary", 'a\' canary', N'canary') --canary`, "1) /* canary */ # canary",
		"'" + strings.Repeat("canary ", 1000) + "')",
	} {
		earlier.Store(true)
		id := c.erase(c.deliver("h1", "H1", c.freshName(), "H1,"+c.freshName()+",1\n"),
			"DELETE FROM labs WHERE patient IN ("+rest)
		earlier.Store(false)

		change := bodyAs[api.Change](t, c.try("steward", "GET /v1/changes/"+id))
		for _, request := range []string{
			"GET /v1/tables/labs/changes", "POST /v1/sql SELECT * FROM assay.changes",
			"GET /v1/deliveries/" + change.Deliveries[0].ID.String(),
		} {
			c.withholds("steward", request, 200, "DELETE FROM labs WHERE patient IN (")
		}
	}
}

func TestCoverageSaysWhenItIsPartial(t *testing.T) {
	c := newConsortium(t, setup{})
	c.administer("POST /v1/sql CREATE MASK ON labs (patient) USING HASH")
	for caller, want := range map[string]int{"analyst": 4, "h1": 2, "partial": 0} {
		page := bodyAs[api.Page[any]](t, c.try(caller, "GET /v1/coverage?state=missing"))
		if len(page.Items) != want || page.Partial != (want < 4) {
			t.Errorf("%s: %+v", caller, page)
		}
	}
}
