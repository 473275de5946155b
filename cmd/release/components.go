package main

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
)

const module = "github.com/assaydb/assay"

// component is somebody else's code in the binary.
type component struct {
	kind          string // the type of its package URL: golang or npm
	name, version string
	licenses      tree // by path within the component
}

func (c *component) purl() string {
	escape := strings.NewReplacer("@", "%40", "+", "%2B")
	return fmt.Sprintf("pkg:%s/%s@%s", c.kind, escape.Replace(c.name), escape.Replace(c.version))
}

// components lists what the binary of a platform contains. It fails if one of them has no licence.
func (r *release) components(p platform) ([]*component, error) {
	modules, err := r.goComponents(p)
	if err != nil {
		return nil, err
	}
	packages, err := consoleComponents("http/ui")
	if err != nil {
		return nil, err
	}

	all := append(modules, packages...)
	for _, c := range all {
		if len(c.licenses) == 0 {
			return nil, fmt.Errorf("found no licence of %s", c.name)
		}
	}
	return all, nil
}

func (r *release) goComponents(p platform) ([]*component, error) {
	out, err := output(r.goCommand(p, "env", "GOVERSION", "GOROOT"))
	if err != nil {
		return nil, err
	}
	goVersion, goRoot, _ := strings.Cut(strings.TrimSpace(string(out)), "\n")
	if goRoot, err = filepath.EvalSymlinks(goRoot); err != nil {
		return nil, err
	}
	std := &component{"golang", "stdlib", strings.TrimPrefix(goVersion, "go"), tree{}}
	if err := std.addLicenses(goRoot, goRoot); err != nil {
		return nil, err
	}
	if len(std.licenses) == 0 { // some distributions move the file elsewhere
		std.licenses["LICENSE"] = file{data: []byte("BSD-3-Clause: see https://go.dev/LICENSE\n")}
	}

	if out, err = output(r.goCommand(p, "list", "-pgo=off", "-deps", "-json=Dir,Module", "./cmd/assay")); err != nil {
		return nil, err
	}
	byName := map[string]*component{std.name: std}
	for packages := json.NewDecoder(bytes.NewReader(out)); packages.More(); {
		var pkg struct {
			Dir    string
			Module struct{ Path, Version, Dir string }
		}
		if err := packages.Decode(&pkg); err != nil {
			return nil, fmt.Errorf("read the output of go list: %w", err)
		}

		m := pkg.Module
		if m.Path == "" || m.Path == module {
			continue
		}
		if byName[m.Path] == nil {
			byName[m.Path] = &component{"golang", m.Path, m.Version, tree{}}
		}
		if err := byName[m.Path].addLicenses(m.Dir, pkg.Dir); err != nil {
			return nil, err
		}
	}
	return slices.SortedFunc(maps.Values(byName), func(a, b *component) int {
		return strings.Compare(a.name, b.name)
	}), nil
}

// addLicenses collects the licences from a package's directory up to the module's root, since a package that was
// copied into a module often has its own.
func (c *component) addLicenses(root, dir string) error {
	isLicense := regexp.MustCompile(`(?i)^((un)?licen[sc]e|copying|notice|patents)`)
	for ; len(dir) >= len(root); dir = filepath.Dir(dir) {
		entries, err := os.ReadDir(dir)
		if err != nil {
			return err
		}

		for _, e := range entries {
			if !isLicense.MatchString(e.Name()) {
				continue
			}
			// It may be a directory of licences.
			err := filepath.WalkDir(filepath.Join(dir, e.Name()), func(name string, e fs.DirEntry, err error) error {
				if err != nil || e.IsDir() || filepath.Ext(name) == ".go" {
					return err
				}
				return c.licenses.read(filepath.ToSlash(name[len(root)+1:]), name)
			})
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// consoleComponents reads the licences that the console's build has collected from the packages in its bundle.
func consoleComponents(dir string) (all []*component, _ error) {
	text, err := os.ReadFile(filepath.Join(dir, "package-lock.json"))
	if err != nil {
		return nil, err
	}
	var lock struct {
		Packages map[string]struct{ Version string }
	}
	if err := json.Unmarshal(text, &lock); err != nil {
		return nil, fmt.Errorf("read the console's package-lock.json: %w", err)
	}

	if text, err = os.ReadFile(filepath.Join(dir, "dist/LICENSES.txt")); err != nil {
		return nil, err
	}
	for _, section := range strings.Split("\n"+string(text), "\n== node_modules/")[1:] {
		name, license, _ := strings.Cut(section, "\n\n")
		version := lock.Packages["node_modules/"+name].Version
		if version == "" {
			return nil, fmt.Errorf("the console bundles %s, which its package-lock.json lacks", name)
		}
		if len(all) == 0 || all[len(all)-1].name != name {
			all = append(all, &component{"npm", name, version, tree{}})
		}
		licenses := all[len(all)-1].licenses
		licenses["LICENSE"] = file{data: append(licenses["LICENSE"].data, license...)}
	}
	return all, nil
}

func notices(all []*component) []byte {
	text := []byte("Assay contains the following software, unmodified. The source of each is available under its\n" +
		"name and version: that of Go modules with `go mod download`, and that of npm packages with `npm pack`.\n")
	for _, c := range all {
		for _, name := range slices.Sorted(maps.Keys(c.licenses)) {
			text = fmt.Appendf(text, "\n==== %s %s: %s\n\n%s\n", c.name, c.version, name,
				bytes.TrimRight(c.licenses[name].data, "\r\n"))
		}
	}
	return text
}

// billOfMaterials returns a CycloneDX document (https://cyclonedx.org/docs/1.5/json/).
func (r *release) billOfMaterials(binary []byte, all []*component) []byte {
	var components []object
	for _, c := range all {
		components = append(components,
			object{"type": "library", "bom-ref": c.purl(), "name": c.name, "version": c.version, "purl": c.purl()})
	}

	self := component{kind: "golang", name: module, version: "v" + r.semver}
	return encode(object{
		"bomFormat": "CycloneDX", "specVersion": "1.5", "version": 1, "components": components,
		"metadata": object{
			"timestamp": r.time.Format(time.RFC3339),
			"component": object{
				"type": "application", "name": "assay", "version": r.version, "purl": self.purl(),
				"licenses": []object{{"license": object{"id": "Apache-2.0"}}},
				"hashes":   []object{{"alg": "SHA-256", "content": fmt.Sprintf("%x", sha256.Sum256(binary))}},
			},
		},
	})
}
