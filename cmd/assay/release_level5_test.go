package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"github.com/assaydb/assay/http/api"
	"github.com/pquerna/otp/totp"
)

// loadSorted sends one month of results to the table sorted. Each of six patients has a glucose and a potassium.
func (n *sampleNode) loadSorted(source string, month int) {
	n.t.Helper()
	csv := "result_id,patient,taken,test,value,unit\n"
	for i := 1; i <= 6; i++ {
		csv += fmt.Sprintf("K%d%d,S%[2]d,2025-%02[1]d-1%[2]d,K,4.%[2]d,mmol/L\n", month, i)
		csv += fmt.Sprintf("G%d%d,S%[2]d,2025-%02[1]d-1%[2]d,GLU,%[3]d.0,mmol/L\n", month, i, 4+i)
	}
	n.must(fmt.Sprintf("PUT /v1/tables/sorted/load?source=%s&period=2025-%02d %s", source, month, csv))
}

// fillLevel5 uses what catalog.LevelFive adds, and returns requests that read it.
func (n *sampleNode) fillLevel5() []string {
	const password = " IDENTIFIED BY '" + samplePassword + "'"
	run := n.commandLine(n.admin)
	n.must(askCSV + "CREATE TABLE sorted (result_id VARCHAR, patient VARCHAR, taken DATE, test VARCHAR, " +
		"value DECIMAL(9,1), unit VARCHAR, PRIMARY KEY (result_id)) SUBJECT (patient) PER SOURCE PROTECTED")
	n.loadSorted("H1", 1)
	n.loadSorted("H2", 1)
	n.must(askCSV + "ALTER TABLE sorted ORDER BY (test, taken)")
	n.await("GET /v1/jobs?kind=sort", `"state":"SUCCEEDED"`)
	for _, statement := range []string{
		"GRANT SELECT ON sorted TO reader",
		"INSERT INTO opt_outs VALUES ('H1', 'S1')",
		"UPDATE sorted SET patient = 'S9' WHERE patient = 'S1' AND _source = 'H1'",
		"CREATE TABLE pairs AS SELECT a.patient AS one, b.patient AS other FROM sorted a JOIN sorted b " +
			"ON a.test = b.test AND a.value < b.value WHERE a.test = 'K' AND a._source = 'H1' AND b._source = 'H1'",
		"GRANT SELECT ON pairs TO reader",
		"CREATE USER careful" + password + " WITH STRICT_WARNINGS ON",
		"CREATE USER enrolled" + password + " DEFAULT ROLE analyst",
		"CREATE TABLE signed (test VARCHAR, value DECIMAL(9,1), value__comparator VARCHAR)",
	} {
		n.must(askCSV + statement)
	}
	run("measure set sorted --test test --value value --unit unit")
	run("dictionary open sorted")
	run("user set enrolled --email enrolled@example.org")
	n.enroll("enrolled")
	n.must(`PUT /v1/tables/signed/mappings/H1 {"columns":{"Sign":"value","Result":"value"}}`)
	n.must("PUT /v1/tables/signed/load?source=H1&period=2025-01 test,Sign,Result\nCRP,<,0.5\nCRP,,7.0\n")

	const cohort = `{"criteria":[{"table":"sorted","tests":["GLU"],"above":7,"unit":"mmol/L"}],"index":{"criterion":1}}`
	run("cohort put indexed -", cohort)
	apply := n.commandLine("careful")
	apply("study put salt -", `{"title":"Potassium","purpose":"Does potassium follow glucose?","end":"2199-01-01",`+
		`"ethics_approval":"2025-17","strict_warnings":true,"cohort":`+cohort+
		`,"tables":[{"table":"sorted","columns":["test","value","unit"],"tests":["K"]}]}`)
	run("study approve salt 1")
	apply("study extract keep salt paper")
	apply("sql", "CREATE TABLE study_salt.copied AS SELECT * FROM sorted")
	const endpoint = `PUT /v1/endpoints/potassium {"sql":"SELECT COUNT(*) AS n FROM sorted","run_as":"owner"}`
	mentions(n.t, n.ask("careful", endpoint).Body, `"salt"`)

	return []string{
		askCSV + "SELECT _source, _period, sorted.* FROM sorted ORDER BY _source, result_id",
		askCSV + "SHOW CREATE TABLE sorted", askCSV + "SELECT * FROM pairs ORDER BY 1, 2",
		askCSV + "SELECT source, patient FROM opt_outs WHERE _period = 'carried-over'",
		askCSV + "SELECT AS_REPORTED(value) FROM signed ORDER BY 1",
		"GET /v1/tables/signed/mappings", "GET /v1/cohorts/indexed", "GET /v1/studies/salt",
		"GET /v1/endpoints/potassium",
	}
}

// enroll gives a user a second factor.
func (n *sampleNode) enroll(user string) {
	n.t.Helper()
	post := func(path string, body any) string {
		text, err := json.Marshal(body)
		noError(n.t, err)
		got := n.ask("", "POST "+path+" "+string(text))
		if got.Status >= http.StatusMultipleChoices {
			n.t.Fatalf("%s: %d %s", path, got.Status, got.Body)
		}
		return got.Body
	}

	var key api.Enrollment
	offer := post("/v1/auth/enrollment", api.EnrollmentRequest{User: user, Password: samplePassword})
	noError(n.t, json.Unmarshal([]byte(offer), &key))
	code, err := totp.GenerateCode(key.Secret, time.Now())
	noError(n.t, err)
	post("/v1/auth/login", api.Login{
		User: user, Password: samplePassword, Bearer: true, NewFactor: &api.NewFactor{Secret: key.Secret, Code: code},
	})
}

// askAtLevel5 returns what users see of the data of fillLevel5. The password alone does not admit "enrolled".
func (n *sampleNode) askAtLevel5() (answers []exchange) {
	for _, user := range []string{"reader", "careful", "enrolled"} {
		for _, query := range []string{
			"_source, patient, test, value FROM sorted ORDER BY 1, 3, 4", "COUNT(*) FROM pairs",
			"COUNT(*), SUM(value) FROM study_salt.copied", "COUNT(*) FROM study_salt.extract_paper_sorted",
		} {
			answers = append(answers, n.ask(user, askCSV+"SELECT "+query))
		}
	}
	return answers
}

// workAtLevel5 changes what release 4329467d has added, and returns answers that show the changes.
func (n *sampleNode) workAtLevel5() []exchange {
	n.t.Helper()
	// S1 of H1 has opted out, and has become S9 since. The hospital goes on using the old number.
	n.loadSorted("H1", 2)
	n.must(askCSV + "INSERT INTO opt_outs VALUES ('H1', 'S6')")
	n.must("PUT /v1/tables/signed/load?source=H1&period=2025-02 test,Sign,Result\nCRP,>,200\n")

	const potassium = askCSV + "SELECT COUNT(*) AS n, SUM(value) AS total FROM sorted WHERE test = 'K' AND _source = 'H1'"
	answers := []exchange{
		{n.admin, potassium, http.StatusOK, "n,total\n12,52.2\n"},
		{"reader", potassium, http.StatusOK, "n,total\n8,34.8\n"},
		{"reader", askCSV + "SELECT COUNT(*) AS n FROM pairs", http.StatusOK, "n\n6\n"},
		{"careful", askCSV + "SELECT COUNT(*) AS n FROM study_salt.copied", http.StatusOK, "n\n5\n"},
		{"enrolled", askCSV + "SELECT 1", http.StatusUnauthorized, ""},
		{
			n.admin, askCSV + "SELECT AS_REPORTED(value) AS v FROM signed WHERE _period = '2025-02'",
			http.StatusOK, "v\n>200\n",
		},
	}
	n.wantAnswers(answers)
	return answers
}
