package rival

import (
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

//go:embed package.json
var manifest []byte

//go:embed package-lock.json
var lock []byte

//go:embed worker.mjs
var script []byte

// ErrNoNode says that the rivals cannot run here: Node.js or npm is missing.
var ErrNoNode = errors.New("node and npm are not installed: DuckDB and ClickHouse come from the npm registry")

// modules maps each engine to its npm package.
var modules = map[string]string{"duckdb": "@duckdb/node-api", "clickhouse": "chdb"}

// Locate returns the first directory with the pinned versions of both engines. It tries ASSAY_RIVALS, dirs and the
// user's cache, and finds nothing without Node.js.
func Locate(dirs ...string) (string, bool) {
	if _, err := exec.LookPath("node"); err != nil {
		return "", false
	}
	for _, dir := range append(append([]string{os.Getenv("ASSAY_RIVALS")}, dirs...), cacheDir()) {
		if dir == "" || !installed(dir) {
			continue
		}
		if abs, err := filepath.Abs(dir); err == nil {
			return abs, true
		}
	}
	return "", false
}

// cacheDir returns where Find installs, or "" if the user has no cache directory.
func cacheDir() string {
	cache, err := os.UserCacheDir()
	if err != nil {
		return ""
	}
	return filepath.Join(cache, "assay", "rivals")
}

// Find is like Locate, but installs missing engines into the user's cache and reports that to notify. It returns
// ErrNoNode without Node.js or npm.
func Find(ctx context.Context, notify func(string), dirs ...string) (string, error) {
	if dir, ok := Locate(dirs...); ok {
		return dir, nil
	}
	if _, err := exec.LookPath("node"); err != nil {
		return "", ErrNoNode
	}
	dir := cacheDir()
	if dir == "" {
		return "", errors.New("no cache directory to install the rivals into: set ASSAY_RIVALS to their location")
	}
	notify("installing DuckDB and ClickHouse from npm into " + dir + " (about 615 MB)")
	return dir, install(ctx, dir)
}

// installed reports whether dir contains the pinned versions.
func installed(dir string) bool {
	var want struct{ Dependencies map[string]string }
	if json.Unmarshal(manifest, &want) != nil {
		return false
	}
	for _, name := range modules {
		text, err := os.ReadFile(filepath.Join(dir, "node_modules", filepath.FromSlash(name), "package.json"))
		var has struct{ Version string }
		if err != nil || json.Unmarshal(text, &has) != nil || has.Version != want.Dependencies[name] {
			return false
		}
	}
	return true
}

func install(ctx context.Context, dir string) error {
	npm, err := exec.LookPath("npm")
	if err != nil {
		return ErrNoNode
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fmt.Errorf("create the rivals' directory: %w", err)
	}

	for name, text := range map[string][]byte{"package.json": manifest, "package-lock.json": lock} {
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o644); err != nil {
			return fmt.Errorf("write %s: %w", name, err)
		}
	}

	// npm ci would require the lock file to list the packages of all platforms. package.json pins exact versions, which
	// are checked below.
	cmd := exec.CommandContext(ctx, npm, "install", "--no-save", "--no-audit", "--no-fund", "--loglevel=error")
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("npm install in %s: %w: %s", dir, err, out)
	}
	if !installed(dir) {
		return fmt.Errorf("npm install in %s did not install the versions in package.json", dir)
	}
	return nil
}
