package storedjson_test

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/storedjson"
)

type rule struct{ Keep int }

func TestAbsentAndIntactRecordsDecode(t *testing.T) {
	const preset = 7
	for body, want := range map[string]int{``: preset, `{}`: preset, `{"keep":3}`: 3, `{"keep":3,"later":true}`: 3} {
		got := rule{Keep: preset}
		if err := storedjson.Decode(body, &got, "the rule"); err != nil || got.Keep != want {
			t.Errorf("%q: got %d, want %d: %v", body, got.Keep, want, err)
		}
	}
}

func TestDamagedRecordIsCorrupt(t *testing.T) {
	for _, body := range []string{` `, "\x00", `{"keep":3`, `{"keep":3}}`, `{"keep":"3"}`, `[]`} {
		err := storedjson.Decode([]byte(body), new(rule), "the rule of table %q", "labs")
		if !errs.Is(err, errs.Corrupt) || !strings.HasPrefix(err.Error(), `the rule of table "labs" cannot be read: `) {
			t.Errorf("%q: %v", body, err)
		}
	}
}
