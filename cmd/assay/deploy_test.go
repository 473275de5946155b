package main

import (
	"testing"

	"github.com/assaydb/assay/node/config"
)

// The example configuration in deploy/ must be valid.
func TestDeployedSettings(t *testing.T) {
	s, err := config.Load(config.Source{
		File: "../../deploy/assay.toml", Lookup: func(string) (string, bool) { return "", false },
	})
	if err != nil {
		t.Fatal(err)
	}
	if len(s.Join) != 3 || s.Expect != 3 || s.Certs == "" || s.Zone == "" {
		t.Errorf("%+v", s)
	}
}
