package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestDeployMonitoring(t *testing.T) {
	deployTools(t)
	const dir = "../../deploy/monitoring/"
	shell{}.run(t, "promtool", "test", "rules", dir+"alerts_test.yml")
	shell{}.run(t, "promtool", "check", "config", "--syntax-only", dir+"prometheus.yml")

	// As recording rules, the dashboard's queries go through the parser of Prometheus.
	var dashboard struct {
		Panels []struct{ Targets []struct{ Expr string } }
	}
	decode(t, strings.ReplaceAll(readFile(t, dir+"dashboard.json"), "$__rate_interval", "2m"), &dashboard)
	var rules []object
	for _, panel := range dashboard.Panels {
		for _, target := range panel.Targets {
			rules = append(rules, object{"record": "panel", "expr": target.Expr})
		}
	}
	if len(rules) == 0 {
		t.Fatal("the dashboard has no query")
	}
	name := t.TempDir() + "/rules.yml"
	writeFile(t, name, string(encode(object{"groups": []object{{"name": "dashboard", "rules": rules}}})))
	shell{}.run(t, "promtool", "check", "rules", "--lint=none", name)
}

func TestDeployModule(t *testing.T) {
	const provider = "/hashicorp/aws"
	installed := deployTools(t) + "/conda/plugins/registry.terraform.io" + provider
	dir, plugins := t.TempDir(), t.TempDir()
	check(t, os.CopyFS(dir, os.DirFS("../../deploy/terraform/aws")))

	// OpenTofu looks for the provider under the name of its own registry.
	builds, _ := filepath.Glob(installed + "/*/*")
	for _, build := range builds {
		link := plugins + "/registry.opentofu.org" + provider + strings.TrimPrefix(build, installed)
		check(t, os.MkdirAll(filepath.Dir(link), 0o755))
		check(t, os.Symlink(build, link))
	}

	network, _ := newNetwork(t, "host")
	tofu := network.with("env", "-C", dir, "AWS_EC2_METADATA_DISABLED=true", "CHECKPOINT_DISABLE=1",
		"TF_CLI_CONFIG_FILE=/dev/null", "tofu")
	tofu.run(t, "fmt", "-check", "-diff", "-recursive")
	tofu.run(t, "init", "-no-color", "-plugin-dir", plugins)
	if out := tofu.run(t, "test", "-no-color"); !strings.Contains(out, `run "defaults"... pass`) {
		t.Error(out)
	}
}

// Query machines must never share a node's ID, and must get back those of terminated machines.
func TestQueryMachinesClaimIDs(t *testing.T) {
	dir := t.TempDir()
	writeFile(t, dir+"/claims/.keep", "")
	claim := func(machine, living, rival string) string {
		out, _ := shell{}.try("env", "work="+t.TempDir(), "STORE="+dir, "LIVING="+living, "RIVAL="+rival,
			"BUCKET=setup", "QUERY_IDS=q1 q2", "bash", "-c",
			`. testdata/aws.sh && . ../../deploy/terraform/aws/assay-setup.sh && claim_id "$0" || true`, machine)
		return strings.TrimSpace(out)
	}

	for _, step := range []struct{ why, machine, living, rival, want string }{
		{"the first machine", "i-1", "", "", "q1"},
		{"the second machine", "i-2", "i-1", "", "q2"},
		{"a repeat", "i-2", "i-1 i-2", "", "q2"},
		{"all IDs are in use", "i-3", "i-1 i-2", "", ""},
		{"EC2 does not answer", "i-3", "error", "", ""},
		{"a holder was terminated", "i-3", "i-1", "", "q2"},
		{"another machine is faster", "i-4", "i-3", "i-5", ""},
		{"that machine keeps its ID", "i-5", "i-3 i-5", "", "q1"},
	} {
		if got := claim(step.machine, step.living, step.rival); got != step.want {
			t.Fatalf("%s: %s got %q, want %q", step.why, step.machine, got, step.want)
		}
	}
}

func TestMachinesCopySharedSecrets(t *testing.T) {
	from, to := t.TempDir(), t.TempDir()
	writeFile(t, from+"/mail password", "new")
	writeFile(t, from+"/site/tls.key", "key")
	writeFile(t, to+"/mail password", "old")
	writeFile(t, to+"/withdrawn", "old")
	shell{}.run(t, "bash", "-c", `. ../../deploy/terraform/aws/assay-setup.sh && install_folder "$0" "$1" "$(id -g)"`, from, to)

	shell{}.run(t, "diff", "-r", from, to)
	if open := (shell{}).run(t, "find", to, "-type", "f", "-perm", "/o=r"); open != "" {
		t.Errorf("everybody can read %s", open)
	}
}
