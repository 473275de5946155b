package server_test

import "testing"

func TestKeyIsBoundToItsParameters(t *testing.T) {
	const load, file, large = "/v1/tables/t/load?", "k,n\na,1\n", "SELECT REPEAT(:p, 300000)"
	r := start(t, setup{})
	for _, c := range []struct {
		path, body string
		status     int
	}{
		{load + "source=A&period=1", file, 201},
		{load + "period=1&source=A", file, 201},
		{load + "source=A&period=2", file, 422},
		{"/v1/sql?param_p=a", large, 200},
		{"/v1/sql?param_p=a", large, 200},
		{"/v1/sql?param_p=b", large, 422},
	} {
		a := r.send(t, "POST", c.path, c.body, "Idempotency-Key", "k", "Accept-Encoding", "identity")
		if a.status != c.status {
			t.Errorf("%s: %d %.200s", c.path, a.status, a.body)
		}
	}
}
