package server_test

import (
	"encoding/json"
	"testing"
)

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
	load := func(options string, status int, warnings string) {
		t.Helper()
		a := s.send(t, "PUT", "/v1/tables/t/load?source=A&"+options, "k,at\na,2025-01-05 08:00:00\n")
		a.mustMatch(t, status, `"warnings":\s*\[\s*`+warnings)
		if status == 202 { // another zone moves every time
			var held receipt
			if err := json.Unmarshal([]byte(a.body), &held); err != nil {
				t.Fatal(err)
			}
			s.send(t, "POST", "/v1/deliveries/"+held.ID+"/approve", "").mustMatch(t, 200, "")
		}
	}
	load("period=a", 201, `\]`)
	s.send(t, "PUT", "/v1/tables/t/mappings/A", `{"options":{"tz":"Europe/Oslo"}}`).mustMatch(t, 200, "")
	s.send(t, "PUT", "/v1/tables/t/sources/A", `{"options":{"tz":"Asia/Tokyo"}}`).mustMatch(t, 400, "comes first")

	load("period=b&tz=Asia/Tokyo", 201, "")
	load("period=c", 202, ".*sent with tz=Asia/Tokyo, and this one was read with tz=Europe/Oslo")
	s.send(t, "PUT", "/v1/tables/t/mappings/A", `{"columns":{"key":"k"}}`).mustMatch(t, 200, "")
	load("period=d", 202, ".*tz=Europe/Oslo, which its mapping no longer says")
}
