package definitions

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"unicode"

	"github.com/assaydb/assay/http/api"
)

// header marks the files that a later export may delete.
const header = "# Written by assay export."

// Export writes the definitions of a cluster below dir, and returns how many there are. It deletes the files of an
// earlier export whose definitions are gone.
func Export(ctx context.Context, server Server, dir string) (int, error) {
	c := &cluster{Server: server}
	found, err := c.read(ctx)
	if err != nil {
		return 0, err
	}

	files, count := map[string][]string{}, 0
	for _, o := range withHoldings(found) {
		folder, name := o.file()
		path, text := filepath.Join(dir, folder, fileName(name)+".yaml"), render(withoutSecrets(o.definition))
		files[path] = append(files[path], text)
		count++
		if p, ok := o.definition.(*policy); ok && len(p.To) == 0 {
			c.warnf("all users of %s were dropped; say in %s to whom it applies before you apply it", o, path)
		}
		if strings.Contains(text, droppedOwner) {
			c.warnf("the owner of %s was dropped; choose another in %s before you apply it", o, path)
		}
	}

	for path, documents := range files {
		if err := os.MkdirAll(filepath.Dir(path), 0o750); err != nil {
			return 0, err
		}
		if err := os.WriteFile(path, []byte(header+"\n"+strings.Join(documents, "---\n")), 0o640); err != nil {
			return 0, err
		}
	}
	return count, c.removeStale(dir, files)
}

// withHoldings lists what is exported, with each grant and revocation moved into the document of its account.
func withHoldings(found set) (documents []*object) {
	listsOf := func(g *api.Grant) *holdings {
		o := found.accountNamed(g.Grantee)
		o.implied, g.Grantee = false, ""
		return o.definition.(account).lists()
	}

	all := found.sorted()
	for _, o := range all {
		if g, ok := o.definition.(*grant); ok && !o.implied {
			held := listsOf(&g.Grant)
			held.Grants = append(held.Grants, g.Grant)
		}
		if r, ok := o.definition.(*revocation); ok && !o.implied {
			held := listsOf(&r.Grant)
			held.Revoked = append(held.Revoked, r.Grant)
		}
	}
	for _, o := range all {
		if !o.implied && o.traits().blank != nil {
			documents = append(documents, o)
		}
	}
	return documents
}

// fileName is valid and visible on every system. Definitions whose names become equal share a file.
func fileName(name string) string {
	safe := strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) || r == '.' || r == '-' {
			return unicode.ToLower(r)
		}
		return '_'
	}, name)
	if strings.HasPrefix(safe, ".") {
		return "_" + safe
	}
	return safe
}

func (c *cluster) removeStale(dir string, written map[string][]string) error {
	paths, err := yamlFiles(dir)
	for _, path := range paths {
		if written[path] != nil {
			continue
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		if !strings.HasPrefix(string(text), header) {
			c.warnf("%s is not part of the export, but assay apply will read it", path)
		} else if err := os.Remove(path); err != nil {
			return err
		}
	}
	return err
}
