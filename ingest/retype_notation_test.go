package ingest_test

import (
	"math/rand/v2"
	"strings"
	"testing"
)

// Each source declares its notation, proves it in the column or in another, or leaves it to the request.
func TestRetypeKeepsEachNotation(t *testing.T) {
	type notation struct{ option, ambiguous, proof string }
	kinds := []struct {
		typ, ambiguous, proof string
		notations             [2]notation
	}{
		{"DATE", "2023-07-04", "2023-07-24", [2]notation{
			{"date_format=%25d/%25m/%25Y", "04/07/2023", "24/07/2023"},
			{"date_format=%25m/%25d/%25Y", "07/04/2023", "07/24/2023"},
		}},
		{"DECIMAL(9,3)", "1.234", "0.500", [2]notation{{"decimal=,", "1,234", "0,5"}, {"decimal=.", "1.234", "0.5"}}},
	}
	for seed := range uint64(12) {
		random, kind := rand.New(rand.NewPCG(seed, 2)), kinds[seed%2]
		requested := kind.notations[random.IntN(2)]
		r := newRig(t, 0)
		r.create("t", []string{"k VARCHAR", "v VARCHAR", "other " + kind.typ}, nil, nil)

		var want []string
		for _, source := range []string{"a", "b", "c", "d"} {
			n, query := kind.notations[random.IntN(2)], "header=1&source="+source
			file := "k;v;other\n"
			switch random.IntN(4) {
			case 0:
				query += "&" + n.option
			case 1:
				file += source + "1;" + n.proof + ";\n"
				want = append(want, source+"1,"+kind.proof+",NULL")
			case 2:
				file += source + "1;;" + n.proof + "\n"
				want = append(want, source+"1,NULL,"+kind.proof)
			case 3:
				n = requested
			}
			r.mustSend("t", file+source+"2;"+n.ambiguous+";\n", query)
			want = append(want, source+"2,"+kind.ambiguous+",NULL")
		}

		for range 2 { // the second time, the text no longer has its sender's spelling
			r.mustRetype("column=v&type=" + kind.typ + "&" + requested.option)
			r.wantRows("t", strings.Join(want, "|"))
			r.mustRetype("column=v&type=VARCHAR")
		}
	}
}

func TestRetypeFormatsOfOtherColumnsAndMonths(t *testing.T) {
	r := newRig(t, 0)
	r.create("t", []string{"k VARCHAR", "v VARCHAR"}, nil, nil)
	r.mustSend("t", "k,v\na,04/07/2023\n", "source=A&date_format=%25Y%25m%25d")
	r.mustSend("t", "k,dob\nb,07/04/2023\n", "source=B&period=1&columns=dob:v&date_formats=v:%25m/%25d/%25Y")
	r.mustSend("t", "k,v\nc,07/04/2023\n", "source=B&period=2")
	wantMention(t, r.mustRetype("column=v&type=DATE&date_format=%25d/%25m/%25Y").Warnings, "its own notation")
	r.wantRows("t", "a,2023-07-04|b,2023-07-04|c,2023-07-04")
}

func TestRetypeZones(t *testing.T) {
	r := newRig(t, 0)
	r.create("t", []string{"day DATE", "at VARCHAR"}, nil, nil)
	r.mustSend("t", "day,at\n2018-07-01,2023-01-01 12:00:00\n", "source=A&tz=Asia/Tokyo")
	r.mustSend("t", "day,at\n2018-11-04,2023-01-01 12:00:00\n", "source=B") // São Paulo skipped that midnight

	r.mustRetype("column=at&type=TIMESTAMP&tz=Europe/Vienna")
	r.mustRetype("column=day&type=TIMESTAMP&tz=America/Sao_Paulo")
	r.wantRows("t", "2018-07-01T03:00:00Z,2023-01-01T03:00:00Z|2018-11-04T03:00:00Z,2023-01-01T11:00:00Z")

	r.mustRetype("column=day&type=DATE&tz=America/Sao_Paulo")
	r.mustRetype("column=at&type=TIMESTAMP&tz=Europe/Vienna")
	r.mustRetype("column=at&type=VARCHAR")
	r.mustRetype("column=at&type=TIMESTAMP")
	r.wantRows("t", "2018-07-01,2023-01-01T03:00:00Z|2018-11-04,2023-01-01T11:00:00Z")
}
