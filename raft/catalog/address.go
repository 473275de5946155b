package catalog

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/schema"
)

// Address says where a definition is stored: in a record, in a document of Table or, without a Kind, as the table or
// view called Name.
type Address struct {
	Kind  string
	Table uint32
	Name  string
	List  bool // all records whose names start with Name
}

// ETag identifies what is stored at an address, which may be nothing. It is a digest, so it needs no stored counter,
// is the same on every node, and does not tell how much else has changed.
func (s *Snapshot) ETag(a Address) (tag string, exists bool) {
	bodies := s.bodiesAt(a)
	return a.etag(bodies), len(bodies) > 0
}

// bodiesAt returns what is stored, by name.
func (s *Snapshot) bodiesAt(a Address) map[string]string {
	switch {
	case a.Kind == "":
		if e, ok := s.state.tables.byName(a.Name, s.index); ok {
			return bodiesOfTable(e.def)
		}
	case a.List:
		return maps.Collect(s.Records(a.Kind).Prefix(a.Name))
	case a.Table == 0:
		if body, ok := s.Records(a.Kind).Get(a.Name); ok {
			return map[string]string{a.Name: body}
		}
	default:
		if d, ok := s.Document(a.Kind, a.Table, a.Name); ok {
			return map[string]string{a.Name: d.Body}
		}
	}
	return map[string]string{}
}

func bodiesOfTable(t *schema.Table) map[string]string {
	if t == nil {
		return nil
	}
	return map[string]string{t.Name: string(Encode(&PutTable{Table: *t}))}
}

func (a Address) etag(bodies map[string]string) string {
	sum := sha256.New()
	fmt.Fprintf(sum, "%s %d", a.Kind, a.Table)
	for _, name := range slices.Sorted(maps.Keys(bodies)) {
		if body := bodies[name]; body != "" {
			fmt.Fprintf(sum, " %q %d %s", name, len(body), body)
		}
	}
	return fmt.Sprintf(`"%x"`, sum.Sum(nil)[:12])
}

func (a Address) holds(d Document) bool {
	named := d.Name == a.Name || a.List && strings.HasPrefix(d.Name, a.Name)
	return named && d.Kind == a.Kind && d.Table == a.Table
}

func (a Address) isWrittenBy(c Command) bool {
	if a.Kind != "" {
		return slices.ContainsFunc(Writes(c), a.holds)
	}
	switch c := c.(type) {
	case *DropTable:
		return strings.EqualFold(c.Name, a.Name)
	case *RefreshSummary:
		return strings.EqualFold(c.Table.Name, a.Name)
	}
	t := definitionIn(c)
	return t != nil && strings.EqualFold(t.Name, a.Name)
}
