package main

import (
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// trinoAnswers reads testdata/trino.txt.
func trinoAnswers(t *testing.T) (queries []string, answers [][]any) {
	text, err := os.ReadFile("testdata/trino.txt")
	if err != nil {
		t.Fatal(err)
	}
	from := ""
	for line := range strings.Lines(string(text)) {
		if strings.HasPrefix(line, "FROM ") {
			from = line
		} else if expression, answer, ok := strings.Cut(line, " ==> "); ok {
			var values []any
			if err := json.Unmarshal([]byte(answer), &values); err != nil {
				t.Fatal(line, err)
			}
			queries, answers = append(queries, "SELECT "+expression+" "+from), append(answers, values)
		}
	}
	return queries, answers
}

func TestEnginesConfirmTheDialect(t *testing.T) {
	cmd := engineCommand(t, "bare-trino")
	queries, want := trinoAnswers(t)
	request, _ := json.Marshal(engineRun{Setup: []string{}, Queries: queries})
	cmd.Dir, cmd.Stdin = t.TempDir(), strings.NewReader(string(request))
	out, err := cmd.Output()
	var got [][][]any
	if err != nil || json.Unmarshal(out, &got) != nil || len(got) != len(want) {
		t.Fatalf("%v: %s", err, out)
	}

	for i, rows := range got {
		if values := slices.Concat(rows...); !slices.EqualFunc(values, want[i], sameAsTrino) {
			t.Errorf("%sTrino answers %q, not %q", queries[i], values, want[i])
		}
	}
	t.Run("assay", TestAthenaDialect)
}

func TestAthenaDialect(t *testing.T) {
	p := serve(t, binary(t), t.TempDir())
	queries, want := trinoAnswers(t)
	for i, query := range queries {
		req, _ := http.NewRequest(http.MethodPost, p.url+"/v1/sql?dialect=athena&format=json", strings.NewReader(query))
		_, text := do(t, req)
		var got struct {
			Rows   [][]any
			Detail string
		}
		decoder := json.NewDecoder(strings.NewReader(text))
		decoder.UseNumber()
		if err := decoder.Decode(&got); err != nil {
			t.Fatal(text, err)
		}
		if values := slices.Concat(got.Rows...); !slices.EqualFunc(values, want[i], sameAsTrino) {
			t.Errorf("%s got %q %s\nwant %q", query, values, got.Detail, want[i])
		}
	}
}

var printedTime = regexp.MustCompile(`^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)\.?(\d*?)0*(Z| UTC)?$`)

// sameAsTrino compares two values but for how they are printed, and for the last bits of a fraction.
func sameAsTrino(got, want any) bool {
	a, b := fmt.Sprint(got), fmt.Sprint(want)
	if _, ok := got.(bool); ok {
		return strings.EqualFold(a, b)
	}
	x, errX := strconv.ParseFloat(a, 64)
	y, errY := strconv.ParseFloat(b, 64)
	if errX == nil && errY == nil && strings.ContainsAny(b, ".e") {
		return math.Abs(x-y) <= 1e-13*math.Abs(y)
	}
	return printedTime.ReplaceAllString(a, "$1 $2.$3") == printedTime.ReplaceAllString(b, "$1 $2.$3")
}
