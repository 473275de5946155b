package server_test

import (
	"strings"
	"testing"
)

const maskPatients = `POST /v1/masks {"table":"labs","column":"patient","method":"null","to":["analyst"]}`

func TestFirstReceiptSaysWhoReads(t *testing.T) {
	c := newConsortium(t, setup{})
	c.administer(maskPatients)
	for _, load := range []struct {
		rest, readers string
		status        int // for the analyst, who is granted all tables
	}{
		{" k,n\na,1\n", "stewards, administrators and, by a grant on all tables, analyst, hospital;", 200},
		{" " + labHeader + "H1,a,<1\n", "by a grant on all tables, hospital;", 404},
		{"?source=H1 Haus,PatNr,crp\nH1,a,1\n", "SET SUBJECT (PatNr) PER SOURCE, then GRANT SELECT ON", 404},
		{"?template=labs " + labHeader + "H1,a,1\n", "its owner and administrators", 404},
	} {
		table := "/v1/tables/" + c.freshName()
		c.as("steward").expect("PUT "+table+"/load"+load.rest, 201, load.readers)
		c.as("steward").expect("GET "+table, 200, "")
		c.as("analyst").expect("GET "+table, load.status, "")
	}
}

func TestRedefinitionsKeepTraits(t *testing.T) {
	c := newConsortium(t, setup{})
	c.administer(maskPatients)
	steward, load := c.as("steward"), "PUT /v1/tables/lbas/load?source=H1&period="
	steward.expect(load+"2025-01&template=labs "+labHeader+"H1,a,1\n", 201, "")
	c.administer(`PUT /v1/tables/lbas/checks {"rows_change":0.5}`, `PUT /v1/tables/lbas {"inferred":true}`)
	held := c.locationID(steward.expect(load+"2025-02 "+labHeader+strings.Repeat("H1,a,1.5\n", 9), 202, "widened"))
	c.administer("POST /v1/sql ALTER TABLE lbas SET REFERENCE")
	steward.expect("POST /v1/deliveries/"+held+"/approve", 409, "table-changed")

	for _, request := range []string{
		"POST /v1/deliveries/" + held + "/reject?reason=outdated",
		"PUT /v1/tables/lbas/load site,patient,crp,extra\nH1,a,<1.25,x\n",
		"POST /v1/tables/lbas/retype?column=crp&type=DOUBLE",
		`PUT /v1/tables/lbas {"codec":"snappy"}`,
		"POST /v1/sql ALTER TABLE lbas DROP COLUMN extra",
	} {
		c.administer(request)
		steward.expect("GET /v1/tables/lbas", 200, `"private":true`)
		steward.expect("GET /v1/tables/lbas", 200, `"reference":true`)
	}
}

func TestStewardCannotReachAHiddenTable(t *testing.T) {
	c, dir := newConsortium(t, setup{}), t.TempDir()
	inbox := func(dir, table string) string {
		return ` {"location":"file://` + dir + `","pattern":"{source}.csv","table":"` + table + `"}`
	}
	const file = labHeader + "H1,a,1\n"
	c.administer(maskPatients, "PUT /v1/tables/hidden/load?template=labs "+file,
		"PUT /v1/inboxes/theirs"+inbox(dir, "hidden"))
	upload := c.upload("administrator", file)
	job := c.locationID(c.as("administrator").expect("POST /v1/uploads/"+upload+"/commit?table=hidden", 202, ""))

	for request, status := range map[string]int{
		"PUT /v1/tables/hidden/load " + file:                  409,
		"PUT /v1/tables/hidden/load?dry_run=1 " + file:        409,
		"PUT /v1/tables/copy/load?template=hidden " + file:    400,
		"PUT /v1/tables/hidden {}":                            409,
		"PUT /v1/inboxes/mine" + inbox(t.TempDir(), "hidden"): 409,
		"PUT /v1/inboxes/mine" + inbox(dir+"/x/..", "copy"):   403,
		"PUT /v1/inboxes/theirs" + inbox(t.TempDir(), "copy"): 404,
		"GET /v1/inboxes/theirs/objects":                      404,
		"POST /v1/inboxes/theirs/retry":                       404,
		"DELETE /v1/inboxes/theirs":                           404,
		"GET /v1/jobs/" + job:                                 404,
	} {
		c.as("steward").expect(request, status, "")
	}
}
