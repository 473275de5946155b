package main

import (
	"debug/buildinfo"
	"debug/elf"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"syscall"
	"testing"
)

func TestDeployArchive(t *testing.T) {
	binary := unpack(t, runtime.GOARCH)
	if got := (shell{}).run(t, binary, "version"); !strings.HasPrefix(got, "assay "+testVersion+" ") {
		t.Errorf("the version is %q", got)
	}
	for name, file := range map[string]string{
		"bash": "assay.bash", "zsh": "_assay", "fish": "assay.fish", "powershell": "assay.ps1",
	} {
		if (shell{}).run(t, binary, "completion", name) != readFile(t, filepath.Dir(binary)+"/completions/"+file) {
			t.Errorf("%s is not what the binary prints", file)
		}
	}

	f, err := elf.Open(binary)
	check(t, err)
	defer f.Close()
	if f.Section(".interp") != nil || f.Section(".symtab") != nil || f.Section(".debug_info") != nil {
		t.Error("the binary is not static and stripped")
	}

	info, err := buildinfo.ReadFile(binary)
	check(t, err)
	bill := readFile(t, artifact(t, runtime.GOARCH, ".cdx.json"))
	for _, m := range info.Deps {
		if c := (component{kind: "golang", name: m.Path, version: m.Version}); !strings.Contains(bill, c.purl()) {
			t.Errorf("the bill of materials lacks %s", c.purl())
		}
	}
	shell{}.run(t, "env", "-C", deployTools(t)+"/dist", "sha256sum", "--check", "SHA256SUMS")
}

// A second build, from a copy with other times and modes, and in another environment, gives the same bytes.
func TestDeployIsReproducible(t *testing.T) {
	first, again := readFile(t, deployTools(t)+"/dist/SHA256SUMS"), t.TempDir()
	shell{}.run(t, "bash", "-ec", `cd ../.. && umask 077 &&
		git ls-files -z | tar -c --null -T - | tar -x -m --no-same-permissions -C "$0"`, again)
	at, err := sourceTime()
	check(t, err)
	nfpm, err := filepath.Abs(os.Getenv("ASSAY_NFPM"))
	check(t, err)

	shell{}.run(t, "env", "-C", again, "TZ=Asia/Tokyo", fmt.Sprint("SOURCE_DATE_EPOCH=", at.Unix()),
		"bash", "-ec", `umask 077 && exec "$@"`, "-", "go", "run", "./cmd/release",
		"-version", testVersion, "-platforms", "linux/"+runtime.GOARCH, "-nfpm", nfpm)
	for line := range strings.Lines(readFile(t, again+"/dist/SHA256SUMS")) {
		if !strings.Contains(first, line) {
			t.Errorf("differs: %s", line)
		}
	}
}

func TestDeployPackages(t *testing.T) {
	tools := deployTools(t)
	unitValue := func(t *testing.T, unit, key string) []string {
		return strings.Fields(regexp.MustCompile(`(?m)^` + key + `=(.*)`).FindStringSubmatch(unit)[1])
	}

	for _, format := range []string{"deb", "rpm"} {
		t.Run(format, func(t *testing.T) {
			root, name := t.TempDir()+"/debian", "/tmp/assay."+format
			shell{}.run(t, "cp", "-a", tools+"/debian", root)
			shell{}.run(t, "cp", artifact(t, runtime.GOARCH, "."+format), root+name)
			network, _ := newNetwork(t, "host")
			debian := network.with("chroot", root)

			install, remove := debian.with("apt", "install", "-y", "--reinstall", name), debian.with("apt", "purge", "-y")
			if format == "rpm" { // its database does not know what Debian provides
				rpm := network.with("rpm", "--root", root, "--nodeps")
				install, remove = rpm.with("--upgrade", "--replacepkgs", root+name), rpm.with("--erase")
			}
			install.run(t)

			unit := readFile(t, root+"/usr/lib/systemd/system/assay.service")
			user := unitValue(t, unit, "User")[0] + ":" + unitValue(t, unit, "Group")[0]
			service := network.with("chroot", "--userspec="+user, root).with(unitValue(t, unit, "ExecStart")...)
			stop := service.start(t)
			loadAndCount(t, debian.with("assay"), 1)
			stop(syscall.SIGTERM)
			if got := debian.run(t, "stat", "-c", "%U %a", "/var/lib/assay"); got != "assay 750\n" {
				t.Errorf("the data directory is %s", got)
			}

			settings := readFile(t, root+"/etc/assay/assay.toml") + "max_queries = 5\n"
			writeFile(t, root+"/etc/assay/assay.toml", settings)
			install.run(t)
			if readFile(t, root+"/etc/assay/assay.toml") != settings {
				t.Error("installing again has changed the settings")
			}

			remove.run(t, "assay")
			if _, err := os.Stat(root + "/usr/bin/assay"); err == nil {
				t.Error("the binary is still there")
			}
			install.run(t)
			service.start(t)
			awaitDeliveries(t, debian.with("assay"), 1)
		})
	}
}

// The threshold is in tenths of systemd's scale of exposure, on which a service without restrictions has 9.6.
func TestDeployUnitIsHardened(t *testing.T) {
	deployTools(t)
	shell{}.run(t, "systemd-analyze", "security", "--offline=true", "--threshold=20", "../../deploy/assay.service")
}

// container returns a shell in the image's root, as the image's user.
func (p imageProcess) container(network shell, root string, environment ...string) shell {
	return network.with("env", "-i").with(p.Env...).with(environment...).
		with("/usr/sbin/chroot", fmt.Sprintf("--userspec=%d:%d", p.User.UID, p.User.GID), root)
}

func TestDeployImage(t *testing.T) {
	root, process := unpackImage(t)
	if process.User.UID == 0 {
		t.Error("the image runs as root")
	}
	network, _ := newNetwork(t, "host")
	container := process.container(network, root)
	container.start(t, process.Args...)
	loadAndCount(t, container.with("assay"), 1)
}

func TestDeployCompose(t *testing.T) {
	root, process := unpackImage(t)
	network, _ := newNetwork(t, "host")
	var project struct {
		Services map[string]struct {
			Image       string
			Command     []string
			Environment map[string]string
		}
	}
	decode(t, network.run(t, "env", "ASSAY_VERSION="+testVersion,
		"docker-compose", "-f", "../../deploy/compose.yaml", "config", "--format", "json"), &project)

	service := func(name string) shell {
		s := project.Services[name]
		if s.Image != "assay:"+testVersion {
			t.Errorf("%s runs %s", name, s.Image)
		}
		var environment []string
		for key, value := range s.Environment {
			environment = append(environment, key+"="+value)
		}
		return process.container(network, root, environment...).with(process.Args[0]).with(s.Command...)
	}
	service("certificates").run(t)
	service("certificates").run(t) // every `docker compose up` repeats it
	service("assay").start(t)

	client := process.container(network, root,
		"ASSAY_URL=https://127.0.0.1:8080", "SSL_CERT_FILE=/var/lib/assay/certs/n1/ca.crt").with("assay")
	logs := shell{}.with("grep", "-rhoE", "--include=log", "https://localhost:8080/signin#setup=.*", filepath.Dir(t.TempDir()))
	logs.await(t, "setup=")
	if _, err := client.try("sql", "-c", "SELECT 1"); err == nil {
		t.Error("the node answers without credentials")
	}
	client.stdin = "correct horse\n"
	client.run(t, "user", "add", "root", "--setup-link", strings.TrimSpace(logs.run(t)))
	loadAndCount(t, client, 1)
}

func TestDeployArm64(t *testing.T) {
	binary := unpack(t, "arm64")
	network, _ := newNetwork(t, "host")
	assay := network.with("qemu-aarch64-static", binary)
	assay.start(t, "serve", "--data", t.TempDir())
	loadAndCount(t, assay, 1)
}

func TestDeployGoInstall(t *testing.T) {
	deployTools(t)
	dir := t.TempDir()
	// Go caches a module's version for good, so the version names the commit.
	version := "v0.0.1-g" + strings.TrimSpace(shell{}.run(t, "git", "rev-parse", "--short=12", "HEAD"))
	shell{}.run(t, "git", "init", "-q", "--bare", dir+"/assay")
	shell{}.run(t, "git", "push", "-q", dir+"/assay", "HEAD:refs/heads/master", "HEAD:refs/tags/"+version)

	// These flags let it share the compiled dependencies of the release.
	shell{}.run(t, "env", "-C", dir, "GOBIN="+dir+"/bin", "GOPRIVATE="+module, "CGO_ENABLED=0",
		"GOFLAGS=-trimpath -gcflags=all=-dwarf=false", "GIT_CONFIG_COUNT=1",
		"GIT_CONFIG_KEY_0=url.file://"+dir+"/assay.insteadOf", "GIT_CONFIG_VALUE_0=https://"+module,
		"go", "install", module+"/cmd/assay@"+version)

	network, _ := newNetwork(t, "host")
	assay := network.with(dir + "/bin/assay")
	if got := assay.run(t, "version"); !strings.HasPrefix(got, "assay "+version+" ") {
		t.Errorf("the version is %q, want %s", got, version)
	}
	info, err := buildinfo.ReadFile(dir + "/bin/assay")
	check(t, err)
	if !strings.Contains(info.String(), "default.pgo") {
		t.Errorf("it was built without the profile:\n%s", info)
	}
	assay.start(t, "serve", "--data", dir+"/data")
	loadAndCount(t, assay, 1)
}
