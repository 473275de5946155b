package main

import (
	"runtime/debug"
	"testing"

	"github.com/assaydb/assay"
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

// What the packages install must start a node that only its own machine can reach.
func TestPackagedSettings(t *testing.T) {
	s, err := config.Load(config.Source{
		File: "../../deploy/package/assay.toml", Lookup: func(string) (string, bool) { return "", false },
	})
	if err != nil {
		t.Fatal(err)
	}
	if s.Data != "/var/lib/assay" || !config.Loopback(s.HTTP) || s.Certs != "" {
		t.Errorf("%+v", s)
	}
}

// The Terraform module's own test compares its settings with this file.
func TestModuleSettings(t *testing.T) {
	s, err := config.Load(config.Source{
		File: "../../deploy/terraform/aws/tests/assay.toml", Lookup: func(string) (string, bool) { return "", false },
	})
	if err != nil {
		t.Fatal(err)
	}
	if len(s.Join) != 3 || s.Expect != 3 || len(s.InboxRoots) != 1 {
		t.Errorf("%+v", s)
	}
}

func TestVersionOf(t *testing.T) {
	for _, c := range []struct{ linked, module, want string }{
		{"1.2.3", "v1.0.0", "1.2.3"},
		{assay.Release, "v1.0.0", "v1.0.0"},
		{assay.Release, "(devel)", assay.Release},
		{assay.Release, "v0.0.0-20270101180000-2be532801234+dirty", assay.Release},
		{assay.Release, "", assay.Release},
	} {
		if got := versionOf(c.linked, &debug.BuildInfo{Main: debug.Module{Version: c.module}}); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
