package main

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/http/api"
)

func TestDoctorListsTwins(t *testing.T) {
	t.Parallel()
	n := startMySQL(t, 1, 1)
	c := n.http(t)
	for _, s := range []api.Source{{Code: "H1"}, {Code: "h1", DistinctFrom: []string{"H1"}}} {
		_, err := c.PutSource(t.Context(), s)
		noError(t, err)
	}
	if found := checkTwins(t.Context(), c); found[0].State != "ok" {
		t.Errorf("distinct codes: %+v", found)
	}

	_, err := c.PutSource(t.Context(), api.Source{Code: "h1", DistinctFrom: []string{}})
	noError(t, err)
	if found := checkTwins(t.Context(), c); !strings.Contains(found[0].Detail, `"H1" and "h1"`) {
		t.Errorf("twins: %+v", found)
	}
}
