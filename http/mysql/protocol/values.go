package protocol

import (
	"math"
	"strconv"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

const (
	microsPerSecond = 1_000_000
	microsPerDay    = 86_400 * microsPerSecond
)

// An encoder appends the cell for payload index k of a vector.
type encoder func(dst []byte, v *batch.Vector, k int) []byte

func textEncoder(t schema.Type, zone *timefmt.Zone) encoder {
	switch {
	case t.Class() == schema.ClassBytes:
		return func(dst []byte, v *batch.Vector, k int) []byte { return appendText(dst, v.Data[v.Off[k]:v.Off[k+1]]) }
	case t.Kind == schema.Timestamp:
		return timestampEncoder(zone)
	}

	return func(dst []byte, v *batch.Vector, k int) []byte {
		start := len(dst)
		dst = appendScalar(append(dst, 0), v, k)
		dst[start] = byte(len(dst) - start - 1) // such a value is short enough for a length of one byte
		return dst
	}
}

func appendScalar(dst []byte, v *batch.Vector, k int) []byte {
	switch t := v.Type; t.Kind {
	case schema.Decimal:
		if t.Class() == schema.ClassInt128 {
			return v.W[k].Append(dst, int(t.Scale))
		}
		return decimal.AppendInt64(dst, v.I[k], int(t.Scale))
	case schema.Double:
		return appendDouble(dst, v.F[k])
	case schema.Uint64:
		return strconv.AppendUint(dst, uint64(v.I[k]), 10)
	case schema.Date:
		return timefmt.AppendDate(dst, v.I[k])
	case schema.Time:
		return appendTime(dst, v.I[k])
	case schema.Interval:
		return schema.IntValue(t, v.I[k]).AppendText(dst)
	}
	return strconv.AppendInt(dst, v.I[k], 10)
}

// appendDouble spells infinity, which MySQL lacks, so that C, Java, Python and Go all read it.
func appendDouble(dst []byte, f float64) []byte {
	switch {
	case math.IsInf(f, 1):
		return append(dst, "Infinity"...)
	case math.IsInf(f, -1):
		return append(dst, "-Infinity"...)
	}
	return schema.AppendDouble(dst, f)
}

// appendTime writes all six decimals: some drivers read the .5 of 00:00:00.5 as five microseconds.
func appendTime(dst []byte, micros int64) []byte {
	if micros < 0 {
		dst, micros = append(dst, '-'), -micros
	}
	fraction := micros % microsPerSecond
	dst = append(schema.AppendTime(dst, micros-fraction), ".000000"...)
	putMicros(dst[len(dst)-6:], uint32(fraction))
	return dst
}

func timestampEncoder(zone *timefmt.Zone) encoder {
	var midnight []byte // the cell for the start of lastDay
	lastDay := int64(math.MinInt64)

	return func(dst []byte, v *batch.Vector, k int) []byte {
		wall := zone.Wall(v.I[k])
		if day := schema.DayOf(wall); day != lastDay {
			midnight = append(timefmt.AppendDate(append(midnight[:0], 0), day), " 00:00:00.000000"...)
			midnight[0], lastDay = byte(len(midnight)-1), day
		}

		dst = append(dst, midnight...)
		clock, micros := (*[15]byte)(dst[len(dst)-15:]), uint64(wall-lastDay*microsPerDay)
		seconds := uint32(micros / microsPerSecond)
		putPair(clock[0:], seconds/3600)
		putPair(clock[3:], seconds/60%60)
		putPair(clock[6:], seconds%60)
		if fraction := micros % microsPerSecond; fraction != 0 {
			putMicros(clock[9:], uint32(fraction))
		}
		return dst
	}
}

func putPair(dst []byte, n uint32) { dst[0], dst[1] = byte('0'+n/10), byte('0'+n%10) }

func putMicros(dst []byte, n uint32) {
	putPair(dst, n/10_000)
	putPair(dst[2:], n/100%100)
	putPair(dst[4:], n%100)
}

func binaryEncoder(t schema.Type, zone *timefmt.Zone) encoder {
	if size := integerSize(columnTypeOf(t).code); size > 0 {
		return func(dst []byte, v *batch.Vector, k int) []byte { return appendFixed(dst, uint64(v.I[k]), size) }
	}

	switch t.Kind {
	case schema.Double:
		return func(dst []byte, v *batch.Vector, k int) []byte { return appendFixed(dst, math.Float64bits(v.F[k]), 8) }
	case schema.Date:
		return func(dst []byte, v *batch.Vector, k int) []byte { return appendBinaryDate(append(dst, 4), v.I[k]) }
	case schema.Timestamp:
		return func(dst []byte, v *batch.Vector, k int) []byte {
			wall := zone.Wall(v.I[k])
			day := schema.DayOf(wall)
			return appendBinaryClock(appendBinaryDate(append(dst, 11), day), uint64(wall-day*microsPerDay))
		}
	case schema.Time:
		return func(dst []byte, v *batch.Vector, k int) []byte {
			sign, micros := byte(uint64(v.I[k])>>63), uint64(max(v.I[k], -v.I[k]))
			return appendBinaryClock(appendFixed(append(dst, 12, sign), micros/microsPerDay, 4), micros%microsPerDay)
		}
	}
	return textEncoder(t, zone)
}

func appendBinaryDate(dst []byte, days int64) []byte {
	year, month, day := kernel.Civil(days)
	return append(dst, byte(year), byte(year>>8), byte(month), byte(day))
}

func appendBinaryClock(dst []byte, micros uint64) []byte {
	seconds := uint32(micros / microsPerSecond)
	dst = append(dst, byte(seconds/3600), byte(seconds/60%60), byte(seconds%60))
	return appendFixed(dst, micros%microsPerSecond, 4)
}
