package main

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/assaydb/assay"
)

// writePlatform builds one binary, and writes everything that contains or describes it.
func (r *release) writePlatform(p platform) error {
	binary, err := r.build(p)
	if err != nil {
		return err
	}
	parts, err := r.components(p)
	if err != nil {
		return err
	}
	bill := r.billOfMaterials(binary, parts)
	if err := r.write(r.baseName(p)+".cdx.json", bill); err != nil {
		return err
	}

	files, err := accompanyingFiles()
	if err != nil {
		return err
	}
	files["NOTICES"], files["sbom.cdx.json"] = file{data: notices(parts)}, file{data: bill}

	if p.os == "windows" {
		files["assay.exe"] = file{data: binary, mode: 0o755}
		return r.writeArchive(r.baseName(p)+".zip", files.zip)
	}
	files["assay"] = file{data: binary, mode: 0o755}
	if p.os == "linux" {
		if err := r.writeLinux(p, files); err != nil {
			return err
		}
	}
	return r.writeArchive(r.baseName(p)+".tar.gz", files.tarGzip)
}

// writeLinux adds the files of a server, and writes the packages and the image.
func (r *release) writeLinux(p platform, files tree) error {
	for _, name := range []string{
		"assay.service", "assay.toml", "rolling-restart.sh",
		"monitoring/alerts.yml", "monitoring/dashboard.json", "monitoring/prometheus.yml",
	} {
		if err := files.read("deploy/"+name, "deploy/"+name); err != nil {
			return err
		}
	}
	if err := r.writePackages(p, files); err != nil {
		return err
	}
	return r.writeArchive(r.baseName(p)+".image.tar", r.image(p, files).tar)
}

// goCommand pins every setting that changes the binary. An empty value would leave it to the user's `go env` file.
func (r *release) goCommand(p platform, args ...string) *exec.Cmd {
	cmd := exec.Command(r.goTool, args...)
	cmd.Env = append(os.Environ(), "GOOS="+p.os, "GOARCH="+p.arch, "CGO_ENABLED=0", "GOAMD64=v1", "GOARM64=v8.0",
		"GOFLAGS=-mod=readonly -buildvcs=false", "GOWORK=off", "GOFIPS140=off", "GOEXPERIMENT=")
	return cmd
}

func (r *release) build(p platform) ([]byte, error) {
	name := filepath.Join(r.work, r.baseName(p))
	// The linker strips the debug information, so the compiler need not spend a sixth of its time on it.
	_, err := output(r.goCommand(p, "build", "-trimpath", "-pgo="+r.pgo, "-gcflags=all=-dwarf=false",
		"-ldflags=-s -w -X main.version="+r.version, "-o", name, "./cmd/assay"))
	if err != nil {
		return nil, err
	}
	return os.ReadFile(name)
}

// accompanyingFiles returns what every archive holds. The completion scripts ask the binary for its commands at run
// time, so they depend only on its name, and no binary for this machine is needed to print them.
func accompanyingFiles() (tree, error) {
	var bash, zsh, fish, powershell bytes.Buffer
	cmd := &cobra.Command{Use: "assay"}
	err := errors.Join(cmd.GenBashCompletionV2(&bash, true), cmd.GenZshCompletion(&zsh),
		cmd.GenFishCompletion(&fish, true), cmd.GenPowerShellCompletionWithDesc(&powershell))

	files := tree{
		"completions/assay.bash": {data: bash.Bytes()},
		"completions/_assay":     {data: zsh.Bytes()},
		"completions/assay.fish": {data: fish.Bytes()},
		"completions/assay.ps1":  {data: powershell.Bytes()},
	}
	return files, errors.Join(err, fs.WalkDir(assay.Manual(), ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		return files.read(name, name)
	}))
}

// writePackages runs nfpm in a directory with the files, under the names that they have in the archive.
func (r *release) writePackages(p platform, files tree) error {
	dir := filepath.Join(r.work, p.arch)
	if err := os.CopyFS(filepath.Join(dir, "package"), os.DirFS("deploy/package")); err != nil {
		return err
	}
	if err := os.CopyFS(filepath.Join(dir, "manual"), assay.Manual()); err != nil {
		return err
	}
	if err := files.extract(dir); err != nil {
		return err
	}

	for _, format := range []string{"deb", "rpm"} {
		name := r.baseName(p) + "." + format
		cmd := exec.Command(r.nfpm, "package", "--config", "package/nfpm.yaml", "--packager", format, "--target", name)
		cmd.Dir = dir
		cmd.Env = append(os.Environ(), "VERSION="+r.semver, "GOARCH="+p.arch, "TZ=UTC",
			fmt.Sprint("SOURCE_DATE_EPOCH=", r.time.Unix()))
		if _, err := output(cmd); err != nil {
			return err
		}

		data, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			return err
		}
		if err := r.write(name, data); err != nil {
			return err
		}
	}
	return nil
}

// writeChart packs the Helm chart with this release's version, which is also the default tag of the image.
func (r *release) writeChart() error {
	const source = "deploy/helm/"
	files := tree{}
	err := filepath.WalkDir(source+"assay", func(name string, entry os.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		return files.read(strings.TrimPrefix(filepath.ToSlash(name), source), name)
	})
	if err != nil {
		return err
	}

	versions := regexp.MustCompile(`(?m)^(version|appVersion): .*$`)
	files["assay/Chart.yaml"] = file{
		data: versions.ReplaceAll(files["assay/Chart.yaml"].data, []byte(`$1: "`+r.semver+`"`)),
	}
	return r.writeArchive("assay-"+r.semver+".tgz", files.tarGzip)
}
