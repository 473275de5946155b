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

func TestSourceRecordAndMappingNeverDisagreeInSilence(t *testing.T) {
	s := start(t, setup{})
	load := func(options, warnings string) {
		t.Helper()
		s.send(t, "PUT", "/v1/tables/t/load?source=A&"+options, "k,at\na,2025-01-05 08:00:00\n").
			mustMatch(t, 201, `"warnings":\s*\[\s*`+warnings)
	}
	load("period=a", `\]`)
	s.send(t, "PUT", "/v1/tables/t/mappings/A", `{"options":{"tz":"Europe/Oslo"}}`).mustMatch(t, 200, "")
	s.send(t, "PUT", "/v1/tables/t/sources/A", `{"options":{"tz":"Asia/Tokyo"}}`).mustMatch(t, 400, "comes first")

	load("period=b&tz=Asia/Tokyo", "")
	load("period=c", ".*sent with tz=Asia/Tokyo, and this one was read with tz=Europe/Oslo")
	s.send(t, "PUT", "/v1/tables/t/mappings/A", `{"columns":{"key":"k"}}`).mustMatch(t, 200, "")
	load("period=d", ".*tz=Europe/Oslo, which its mapping no longer says")
}
