package mirror

import (
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/schema"
)

func TestLiveKeysAreValidAndDecodeLikeHive(t *testing.T) {
	rnd, letters := rand.New(rand.NewPCG(1, 2)), []rune("aZ4 .%/=\\{}+\x00\x7föГ№😀")
	text := func(limit int) (s string) {
		for range 1 + rnd.IntN(limit) {
			s += string(letters[rnd.IntN(len(letters))])
		}
		return s
	}
	escape := regexp.MustCompile("%..")
	decode := func(s string) string { n, _ := strconv.ParseUint(s[1:], 16, 8); return string(rune(n)) }

	for round := range 400 {
		limit := []int{15, 150}[round%2]
		def, s := &schema.Table{Name: text(limit)}, &schema.Segment{}
		for id := range uint32(schema.MaxPartitions) {
			def.Columns = append(def.Columns, schema.Column{ID: id, Name: text(limit)})
			def.PartitionBy = append(def.PartitionBy, schema.Transform{Column: id})
			s.Partition = append(s.Partition, schema.TextValue(text(limit)))
		}

		key := liveKey(def, s)
		if err := object.CheckKey(key); err != nil || !utf8.ValidString(key) {
			t.Fatalf("%q: %v", key, err)
		}
		want := strings.ToLower(def.Columns[0].Name) + "=" + s.Partition[0].S
		if got := escape.ReplaceAllStringFunc(strings.Split(key, "/")[2], decode); got != want && limit == 15 {
			t.Fatalf("Hive reads %q, want %q", got, want)
		}
		if s.Partition[0].S += "x"; liveKey(def, s) == key {
			t.Fatalf("two values share %q", key)
		}
	}
}
