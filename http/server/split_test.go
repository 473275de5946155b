package server_test

import "testing"

func TestSplitByTheAPI(t *testing.T) {
	const year = "id,taken\na,2025-01-05\nb,2025-02-05\n"
	c := newConsortium(t, setup{})
	c.administer(`PUT /v1/tables/visits {"columns":[{"name":"id","type":"VARCHAR"},{"name":"taken","type":"DATE"}]}`)
	h1, load := c.as("h1"), "PUT /v1/tables/visits/load?filename=year.csv&split=month&source="

	h1.expect(load+"H2 "+year, 403, "")
	h1.expect(load+"H1&period=2025-01 "+year, 400, "bad-parameter")
	h1.expect(load+"H1&dry_run=1 "+year, 200, `"names":["year.csv#2025-02"]`)
	h1.expect(load+"H1 "+year, 201, `"filename":"year.csv","sent_by":"h1"`)
	h1.expect(load+"H1 "+year, 200, `"duplicates":2`)

	// February differs now, and so waits for its mode. The job says what has become of each month.
	changed := year + "c,2025-02-06\nd,2025-03-05\n"
	h1.expect(load+"H1&dry_run=1 "+changed, 200, `"existing_rows":1`)
	var commit string
	for _, step := range [][2]string{
		{"", `"loaded":1,"held":1,"duplicates":1,"failed":0`},
		{"", `"loaded":0,"held":1,"duplicates":2,"failed":0`},
		{"&replace=2025-02", `"loaded":1,"held":0,"duplicates":2,"failed":0`},
	} {
		commit = "POST /v1/uploads/" + c.upload("h1", changed) + "/commit?table=visits&split=month&source=H1"
		job := "GET /v1/jobs/" + c.locationID(c.try("h1", commit+step[0]))
		h1.expect(job+"/events", 200, "event: end")
		h1.expect(job, 200, step[1])
		c.as("h2").expect(job, 404, "")
	}
	h1.expect(commit, 409, "upload-committed")
	h1.expect("POST /v1/sql SELECT COUNT(*) FROM visits", 200, "[4]")
}

func TestAHeldMonthAnswersAsAHeldFile(t *testing.T) {
	const january, header = "a,P1,2025-01-05\n", "id,patient,taken\n"
	c := newConsortium(t, setup{})
	c.administer(`PUT /v1/tables/visits {"columns":[{"name":"id","type":"VARCHAR"},` +
		`{"name":"patient","type":"VARCHAR"},{"name":"taken","type":"DATE"}]}`)
	h1, load := c.as("h1"), "PUT /v1/tables/visits/load?source=H1"
	h1.expect(load+"&period=2025-01 "+header+january, 201, "")

	// January has another file, so it waits for its mode while the later months load.
	file := header + "b,P2,2025-01-06\nc,P3,2025-02-05\n"
	h1.expect(load+"&split=month&dry_run=1 "+file, 200, `"loaded":1,"held":1`)
	h1.expect(load+"&split=month "+file, 202, `"loaded":1,"held":1`)
	h1.expect(load+"&split=month "+file, 200, `"loaded":0,"held":1,"duplicates":1`)

	// Without a period, one receipt stands for all months.
	file = header + "d,P4,2025-02-06\ne,P5,2025-03-05\n"
	h1.expect(load+" "+file, 202, "2025-03: this month is not held")
	h1.expect("POST /v1/sql SELECT COUNT(*) FROM visits", 200, "[3]")
}
