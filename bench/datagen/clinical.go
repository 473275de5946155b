package datagen

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Visits is a table in no order, of codes, free texts, decimals, a DOUBLE, small integers and booleans.
func Visits(rows int64, seed uint64) Flat {
	wards := strings.Fields("cardiology oncology surgery emergency neurology paediatrics maternity geriatrics")
	words := strings.Fields("pain fever cough stable acute chronic left right review discharged referred mild severe")
	start := time.Date(firstYear, 1, 1, 0, 0, 0, 0, time.UTC)
	row := func(dst []byte, d sampler, i uint64) []byte {
		patient, code := d.below(uint64(rows/8+1)), d.skewed(9000)
		dst = fmt.Appendf(dst, "%d,MRN-%04d-%04d,%c%02d.%d,",
			i+1, patient/10_000, patient%10_000, rune('A'+code%26), code/26%100, code/2600)
		dst = word(coded(dst, "C", d.skewed(300), 3), d.oneOf(wards))
		dst = append(start.Add(time.Duration(d.below(1500*86_400))*time.Second).AppendFormat(dst, time.DateTime), ',')
		dst = number(number(dst, d.below(100)), d.skewed(40))
		dst = scaled(scaled(dst, d.skewed(2_000_000), 2), d.below(1e9), 9)
		dst = word(dst, strconv.FormatBool(d.percent(80)))
		for n := range d.below(7) {
			if n > 0 {
				dst = append(dst, ' ')
			}
			dst = append(dst, d.oneOf(words)...)
		}
		return append(dst, ',')
	}
	const header = "id,patient,diagnosis,clinic,ward,admitted,age,nights,cost,risk,insured,note"
	return Flat{seed, []flatTable{{"visits", header, rows, row}}}
}

// Vitals is long data, shaped like PhysioNet's intensive care records: one short row per measurement, stay by stay.
func Vitals(rows int64, seed uint64) Flat {
	const perStay = 440
	parameters := strings.Fields("HR MAP SysABP DiasABP Urine Weight Temp GCS RespRate FiO2 pH PaO2 HCT K Na Glucose")
	row := func(dst []byte, d sampler, i uint64) []byte {
		p := d.skewed(uint64(len(parameters)))
		dst = number(number(dst, 130_000+i/perStay), i%perStay/6*39)
		return scaled(word(dst, parameters[p]), 70*p+d.below(900), 1)
	}
	return Flat{seed, []flatTable{{"vitals", "stay,minutes,parameter,value", rows, row}}}
}
