package meaning_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest/meaning"
	"github.com/assaydb/assay/storage/schema"
)

func TestMeasureOfStoredColumns(t *testing.T) {
	// The cells of a column, by the letter after its name. The second test has values a hundred times larger.
	cells := map[byte]func(i int) schema.Value{
		'p': func(i int) schema.Value { return schema.TextValue(fmt.Sprint("P", i/2)) },
		't': func(i int) schema.Value { return schema.TextValue([]string{"K", "NA"}[i%2]) },
		'u': func(i int) schema.Value { return schema.TextValue([]string{"mmol/L", "%"}[i%2]) },
		'w': func(i int) schema.Value { return schema.TextValue([]string{"A", "B", "C"}[i%3]) },
		'n': func(i int) schema.Value { return schema.IntValue(schema.TypeInt64, int64(i)) },
		'c': func(i int) schema.Value { return schema.IntValue(schema.TypeInt64, int64(3000+i%2)) },
		'v': func(i int) schema.Value { return schema.IntValue(schema.DecimalType(9, 1), int64(40+i%7+i%2*4000)) },
	}
	for columns, want := range map[string]string{
		"patient:p test_name:t test_code:t ref_low:v ref_high:v value:v unit:u age:n": "{test_code value unit ref_low ref_high}",
		"cycle:w source_file:w seqn:n analyte:t value:v":                              "{analyte value   }",
		"PatNr:n Einheit:u Messwert:v Parameter:t":                                    "{Parameter Messwert Einheit  }",
		"a:p b:w c:t d:v e:u f:n":                                                     "{c d e  }",
		"measurement_id:n measurement_concept_id:c value_as_concept_id:c value_as_number:v unit_concept_id:c " +
			"rangeLow:v": "{measurement_concept_id value_as_number unit_concept_id rangeLow }",
		"patient:p ward:w cost:v": "{    }",
		"code:t name:t":           "{    }",
	} {
		var sample []meaning.Column
		for column := range strings.FieldsSeq(columns) {
			name, kind, _ := strings.Cut(column, ":")
			s := meaning.Column{Heading: name, Type: cells[kind[0]](0).Type}
			for i := range 200 {
				s.Cells = append(s.Cells, cells[kind[0]](i).String())
			}
			sample = append(sample, s)
		}
		c, _ := meaning.Assign(sample, nil).Measure()
		if got := fmt.Sprintf("{%s %s %s %s %s}", c.Test, c.Value, c.Unit, c.RefLow, c.RefHigh); got != want {
			t.Errorf("%s: got %s, want %s", columns, got, want)
		}
	}
}
