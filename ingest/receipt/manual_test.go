package receipt_test

import (
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest/receipt"
)

// memberPaths lists the JSON members within a type, such as ledger.text_bytes. The manual describes an object once, so
// a type that was seen before adds none.
func memberPaths(t reflect.Type, prefix string, seen map[reflect.Type]bool) (paths []string) {
	for slices.Contains([]reflect.Kind{reflect.Pointer, reflect.Slice, reflect.Map}, t.Kind()) {
		t = t.Elem()
	}
	if t.Kind() != reflect.Struct || seen[t] {
		return nil
	}
	seen[t] = true

	for _, field := range reflect.VisibleFields(t) {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if name != "" && name != "-" {
			paths = append(paths, prefix+name)
			paths = append(paths, memberPaths(field.Type, prefix+name+".", seen)...)
		}
	}
	return paths
}

func TestManualDescribesEveryMember(t *testing.T) {
	page, err := os.ReadFile("../../docs/receipts.md")
	if err != nil {
		t.Fatal(err)
	}
	var described []string
	for _, row := range regexp.MustCompile("(?m)^\\| `([^|]+)` \\|").FindAllStringSubmatch(string(page), -1) {
		described = append(described, strings.Split(row[1], "`, `")...)
	}

	members := memberPaths(reflect.TypeFor[receipt.Receipt](), "", map[reflect.Type]bool{})
	for _, member := range members {
		if !slices.Contains(described, member) {
			t.Errorf("docs/receipts.md does not describe %s", member)
		}
	}
	for _, member := range described {
		if !slices.Contains(members, member) {
			t.Errorf("docs/receipts.md describes %s, which no receipt has", member)
		}
	}
}
