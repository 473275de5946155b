package server_test

import "testing"

func TestSourceRecordChangesColumns(t *testing.T) {
	s := start(t, setup{})
	const table, record = "/v1/tables/t", "/v1/tables/t/sources/A"
	s.send(t, "PUT", table+"/load?source=A&columns=x:v&remember=1", "k,x\na,1\n").mustMatch(t, 201, "")

	s.send(t, "PUT", record, `{"headers":[{"header":["k"]}]}`).mustMatch(t, 400, "")
	s.send(t, "PUT", record, `{"mapping":{"columns":{"y":"v"}},"headers":[]}`).mustMatch(t, 200, "")
	s.send(t, "PUT", record, `{}`).mustMatch(t, 200, "")
	s.send(t, "GET", table+"/mappings/A", "").mustMatch(t, 200, "")
}
