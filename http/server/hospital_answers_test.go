package server_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/node/awaiting"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/audit"
)

// newOwing has the table "results", to which H1 and H2 owe the first five months of 2025.
func newOwing(t *testing.T, key string) (*consortium, outbox) {
	mails := make(outbox, 100)
	c := newConsortium(t, setup{mail: mails, audit: func(cat access.Catalog) *audit.Log {
		return audit.Open(audit.Config{Node: "n1", Catalog: cat})
	}})
	c.administer("DELETE /v1/tables/labs/expectations",
		"POST /v1/sql CREATE TABLE results (id TEXT, patient TEXT, taken DATE"+key+") SUBJECT (patient) PER SOURCE",
		"POST /v1/sql GRANT SELECT ON results TO analyst",
		"PUT /v1/tables/results/expectations "+strings.Replace(expectations, "2025-02", "2025-05", 1),
		`PUT /v1/sources/H1 {"name":"St Mary","contacts":["Ann <ann@h1.test>","old@elsewhere.test"]}`)
	return c, mails
}

func withAndWithoutKey(t *testing.T, run func(t *testing.T, c *consortium)) {
	for name, key := range map[string]string{"plain": "", "keyed": ", PRIMARY KEY (id)"} {
		t.Run(name, func(t *testing.T) {
			c, _ := newOwing(t, key)
			run(t, c)
		})
	}
}

func (c *consortium) wantAwaiting(caller string, want ...string) {
	c.t.Helper()
	var got []string
	for _, item := range bodyAs[struct{ Items []awaiting.Item }](c.t, c.try(caller, "GET /v1/me/awaiting")).Items {
		got = append(got, item.Text)
	}
	if !slices.Equal(got, want) {
		c.t.Errorf("%s awaits %q, want %q", caller, got, want)
	}
}

func (c *consortium) sendResults(params, lines string) (id string) {
	c.t.Helper()
	request := "PUT /v1/tables/results/load?source=H1&" + params + " id,patient,taken\n" + lines
	return c.locationID(c.as("h1").expect(request, 201, ""))
}

func (c *consortium) wantResults(rows int) {
	c.t.Helper()
	c.as("steward").expect("POST /v1/sql SELECT COUNT(*) FROM results", 200, fmt.Sprintf("[%d]", rows))
}

func declareEmpty(period, reason string) string {
	return fmt.Sprintf(`POST /v1/tables/results/empty-periods {"source":"H1","period":%q,"reason":%q}`, period, reason)
}

const flawedResults = "R1,P1,2025-01-10\nR2,P2,2025-01-11\nR3,P3,2025-01-12\nR4,P4,01/02/2025\n"

func TestAFileOfManyMonthsFillsThoseDeclaredEmpty(t *testing.T) {
	withAndWithoutKey(t, func(t *testing.T, c *consortium) {
		approved := c.locationID(c.as("h1").expect(declareEmpty("2025-01", "closed"), 202, ""))
		c.as("steward").expect("POST /v1/deliveries/"+approved+"/approve", 200, "")
		c.as("h1").expect(declareEmpty("2025-02", "closed"), 202, "")

		c.as("h1").expect("PUT /v1/tables/results/load?source=H1&split=month id,patient,taken\n"+
			"R1,P1,2025-01-10\nR2,P2,2025-02-11\n", 201, `"loaded":2`)
		c.wantResults(2)
		c.wantAwaiting("steward")
	})
}

func TestAClerkSeesWhatTheHospitalOwesFirst(t *testing.T) {
	c, _ := newOwing(t, "")
	c.wantAwaiting("steward")
	c.wantAwaiting("analyst")
	c.wantAwaiting("h2", "Overdue: May 2025 (H2, results).", "Overdue: April 2025 (H2, results).",
		"Overdue: March 2025 (H2, results).", "Overdue: 2 earlier files, from January 2025 on (H2, results).")

	c.sendResults("period=2025-01&max_rejects=9", flawedResults)
	c.sendResults("period=2025-02", "R5,P1,2025-02-10\n")
	c.as("h1").expect(declareEmpty("2025-03", "closed"), 202, "")
	c.wantAwaiting("h1", "Overdue: May 2025 (St Mary, results).", "Overdue: April 2025 (St Mary, results).",
		"To correct: 1 rejected row of January 2025 (St Mary, results).",
		"St Mary has nothing to send to results for March 2025. That awaits a steward's decision.")
}

func TestAnEmptyMonthNeedsApprovalAndReplacesNothing(t *testing.T) {
	withAndWithoutKey(t, func(_ *testing.T, c *consortium) {
		clerk, steward := c.as("h1"), c.as("steward")
		const coverage = "GET /v1/coverage?table=results&source=H1&period="
		c.sendResults("period=2025-01", "R1,P1,2025-01-10\n")
		clerk.expect(declareEmpty("Jan 2025", "closed"), 409, "period-not-empty")
		c.as("h2").expect(declareEmpty("2025-02", "closed"), 403, "")
		for _, bad := range [][2]string{
			{"2025-02", " "},
			{"2025-02", "two\nlines"},
			{"2025-02", strings.Repeat("x", 501)},
			{"2999-01", "closed"},
			{"soon", "closed"},
		} {
			clerk.expect(declareEmpty(bad[0], bad[1]), 400, "bad-declaration")
		}

		id := c.locationID(clerk.expect(declareEmpty("2025-02", "closed for repairs"), 202, `"state":"held"`))
		c.awaitEntry("user_name = 'h1' AND detail = 'H1 has nothing to send for 2025-02'")
		clerk.expect(declareEmpty("2025-02", "again"), 409, "period-not-empty")
		clerk.expect(coverage+"2025-02", 200, `"state":"held"`)
		clerk.expect("POST /v1/deliveries/"+id+"/approve", 403, "")
		c.as("analyst").expect("GET /v1/deliveries/"+id, 404, "unknown-delivery")
		steward.expect("POST /v1/deliveries/"+id+"/approve", 200, `"nothing_to_send":"closed for repairs"`)
		clerk.expect(coverage+"2025-02", 200, `"state":"loaded"`)

		c.sendResults("period=2025-02", "R2,P1,2025-02-10\n") // results turn up after all
		for period, mode := range map[string]string{"2025-03": "append", "2025-04": "replace"} {
			id := c.locationID(clerk.expect(declareEmpty(period, "closed"), 202, ""))
			c.sendResults("period="+period+"&mode="+mode, "R"+period+",P1,"+period+"-10\n")
			steward.expect("POST /v1/deliveries/"+id+"/approve", 409, "")
		}
		c.wantResults(4)

		id = c.locationID(clerk.expect(declareEmpty("2025-05", "closed"), 202, ""))
		steward.expect("POST /v1/deliveries/"+id+"/approve", 200, "")
		clerk.expect("POST /v1/deliveries/"+id+"/revert", 200, "")
		clerk.expect(coverage+"2025-05", 200, `"state":"missing"`)
		clerk.expect(declareEmpty("2025-05", "closed after all"), 202, "closed after all")
	})
}

func TestAnUndoTakesTheCorrectionsAlong(t *testing.T) {
	withAndWithoutKey(t, func(t *testing.T, c *consortium) {
		clerk := c.as("h1")
		c.sendResults("period=2025-01", "R0,P0,2025-01-09\n")
		id := c.sendResults("period=2025-01&max_rejects=9&mode=replace", flawedResults+"R5,P5,never\n")
		clerk.expect("GET /v1/deliveries/"+id+"/resend.csv", 200, "not a date written YYYY-MM-DD")
		clerk.expect("GET /v1/deliveries/"+id+"/resend.csv?plain_words=1", 200, `"line 6, column taken: Not a date"`)
		c.sendResults("period=2025-01&amends="+id, "R4,P4,2025-01-02\n")
		c.sendResults("period=2025-01&amends="+id, "R5,P5,2025-01-03\n")
		c.wantResults(5)

		clerk.expect("POST /v1/deliveries/"+id+"/revert", 409, "with_corrections=1")
		c.as("h2").expect("POST /v1/deliveries/"+id+"/revert?with_corrections=1", 404, "")
		a := clerk.expect("POST /v1/deliveries/"+id+"/revert?with_corrections=1", 200, "")
		if r := bodyAs[ingest.Receipt](t, a); r.DeliveryID.String() != id {
			t.Errorf("the receipt is that of %s, want %s", r.DeliveryID, id)
		}
		c.wantResults(1)
	})
}

func TestAHospitalChangesItsContacts(t *testing.T) {
	c, mails := newOwing(t, "")
	const path = "/v1/sources/H1/contacts"
	clerk := c.as("h1")
	clerk.expect("GET "+path, 200, `"changeable":true`)
	c.as("h2").expect("POST "+path+` {"contacts":["eve@h2.test"]}`, 404, "")
	clerk.expect("POST "+path+` {"contacts":["bob@h1.test, eve@elsewhere.test"]}`, 403, "contact-not-allowed")
	for _, left := range []string{``, `"by telephone"`, `"old@elsewhere.test"`} {
		clerk.expect("POST "+path+` {"contacts":[`+left+`]}`, 409, "last-contact")
	}
	clerk.expect("POST "+path+` {"contacts":["bob@h1.test"],"former":["cy@h1.test"]}`, 412, "definition-changed")

	clerk.expect("POST "+path+` {"contacts":[" bob@h1.test","","old@elsewhere.test"]}`, 200, "")
	clerk.expect("GET /v1/sources/H1", 200, `"name":"St Mary","contacts":["bob@h1.test","old@elsewhere.test"]`)
	c.awaitEntry("(user_name, action, detail) = ('h1', 'change contacts', '1 added, 1 removed')")
	c.awaitEntry("action = 'notice' AND object = 'a contact of H1'")
	if mail := <-mails; !strings.HasPrefix(mail, "ann@h1.test ") || !strings.Contains(mail, "- bob@h1.test") {
		t.Errorf("the mail is %q", mail)
	}
	if len(mails) > 0 {
		t.Errorf("another mail is %q", <-mails)
	}

	for i := 0; c.try("h1", fmt.Sprintf(`POST %s {"contacts":["n%d@h1.test"]}`, path, i)).status == 200; i++ {
		if i > 20 { // ten in each of two hours
			t.Fatal("the changes have no limit")
		}
	}
}

func TestTheExportedGridHasTheChosenOrder(t *testing.T) {
	c, _ := newOwing(t, "")
	c.administer(`PUT /v1/sources/H2 {"name":"Ährenfeld"}`, `PUT /v1/sources/H10 {"name":"bay clinic"}`,
		`PUT /v1/tables/results/expectations {"sources":["H1","H2","H10"],"periods":{"from":"2025-01"},"due_day":10}`)
	c.sendResults("period=2025-01", "R1,P1,2025-01-10\n")

	for order, want := range map[string]string{
		"": "H1 H10 H2", "source": "H1 H2 H10", "name": "H2 H10 H1", "missing": "H2 H10 H1",
	} {
		var codes []string
		for line := range strings.Lines(c.try("steward", "GET /v1/tables/results/grid.csv?sort="+order).body) {
			code, _, _ := strings.Cut(line, ",")
			codes = append(codes, strings.Trim(code, `"`))
		}
		if got := strings.Join(codes[1:], " "); got != want {
			t.Errorf("sort=%s gives %s, want %s", order, got, want)
		}
	}
	c.as("steward").expect("GET /v1/tables/results/grid.csv?sort=size", 400, "bad-parameter")
}
