package foreign

import (
	"strings"
	"time"

	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment/parquetmeta"
	"github.com/assaydb/assay/storage/timefmt"
	"github.com/assaydb/assay/storage/timezone"
)

// Parquet counts days in the Gregorian calendar throughout. Java's old classes switch to the Julian one before
// 1582-10-15, so where Spark and Hive use them, the date 1000-01-01 is stored as the number of 1000-01-06. Both say so
// in the footer.
//
// Sources: DataSourceUtils.getRebaseSpec in Spark; DataWritableWriteSupport and NanoTimeUtils in Hive.
const (
	sparkVersion       = "org.apache.spark.version"
	sparkSchema        = "org.apache.spark.sql.parquet.row.metadata"
	sparkOldCalendar   = "org.apache.spark.legacyDateTime"
	sparkOldInt96      = "org.apache.spark.legacyINT96"
	sparkZone          = "org.apache.spark.timeZone"
	hiveNewCalendar    = "writer.date.proleptic"
	hiveZone           = "writer.time.zone"     // Trino writes it too
	firstGregorianDay  = -141_427               // 1582-10-15
	firstModernInstant = -25_567 * microsPerDay // 1900-01-01
)

// oldCalendar describes a column that counts in the Julian calendar before 1582.
type oldCalendar struct {
	zone *time.Location // in which the writer turned clock readings into instants; nil if the file does not say
}

// followWriter applies what the footer says about the meaning of a column's dates and times.
func (col *Column) followWriter(meta *parquetmeta.Footer) {
	if !col.Type.IsTemporal() {
		return
	}

	prolepticDates, byHive := meta.Property(hiveNewCalendar)
	switch {
	case byHive && (col.conv == fromInt96 || col.Type.Kind == schema.Date && prolepticDates != "true"):
		col.old = &oldCalendar{zone: time.UTC}
	case col.conv == fromInt96 && sparkUsedOldCalendar(meta, "3.1.0", sparkOldInt96),
		col.conv != fromInt96 && !col.WallClock && sparkUsedOldCalendar(meta, "3.0.0", sparkOldCalendar):
		name, _ := meta.Property(sparkZone)
		col.old = &oldCalendar{zone: javaZone(name)}
	}

	// INT96 has no flag for it. Spark stores instants, Impala clock readings, and Hive and Trino convert their clock
	// readings from the zone that they run in, which says nothing about the data if it is UTC.
	if col.conv == fromInt96 {
		name, _ := meta.Property(hiveZone)
		col.WallClock = isUTC(name) || strings.HasPrefix(meta.CreatedBy, "impala")
	}
}

// sparkUsedOldCalendar reports whether Spark wrote the file before a version, or was told to behave as it did then.
func sparkUsedOldCalendar(meta *parquetmeta.Footer, before, flag string) bool {
	version, ok := meta.Property(sparkVersion)
	if !ok { // its early releases record no version
		_, bySpark := meta.Property(sparkSchema)
		return bySpark && strings.HasPrefix(meta.CreatedBy, "parquet-mr")
	}
	_, flagged := meta.Property(flag)
	return flagged || version < before && strings.Index(version, ".") == 1
}

func isUTC(name string) bool {
	name = strings.TrimPrefix(name, "Etc/")
	return name == "UTC" || name == "GMT" || name == "Z"
}

// javaZone returns the zone with a name such as Europe/Vienna, +08:00 or GMT+08:00, or nil.
func javaZone(name string) *time.Location {
	if isUTC(name) {
		return time.UTC
	}
	if offset := strings.TrimLeft(name, "GMTUC"); strings.HasPrefix(offset, "+") || strings.HasPrefix(offset, "-") {
		if seconds, ok := timefmt.ParseOffset(offset); ok {
			return time.FixedZone(name, seconds)
		}
	}
	if zone, err := timezone.Load(name); err == nil {
		return zone
	}
	return nil
}

// gregorianDay returns the day that has the same year, month and day in the Gregorian calendar as the given one has in
// the old calendar. A February 29 that only the Julian calendar has becomes March 1, as it does in Spark.
func gregorianDay(day int64) int64 {
	// Days since March 1 of the Julian year 0. With years that begin in March, every fourth one ends with a leap day.
	n := day + 719_470
	if day >= firstGregorianDay || n < 0 {
		return day
	}
	year := (4*n + 3) / 1461
	return kernel.Days(int(year)+400, 3, 1) - daysPer400Years + n - 1461*year/4
}

const daysPer400Years = 146_097

// convertTimes converts timestamps in place. The old classes also know no offsets before 1900, and use today's standard
// time where newer ones use the mean solar time of the zone's city.
func (c *oldCalendar) convertTimes(x []int64) {
	var zone *timefmt.Zone
	var standard int64
	for i, us := range x {
		if us >= firstModernInstant || us < firstMicro-30*microsPerDay {
			continue
		}
		if zone == nil {
			zone, standard = timefmt.NewZone(c.zone), standardOffset(c.zone)
		}
		wall := us + standard
		day := schema.DayOf(wall)
		x[i] = zone.Instant(wall + (gregorianDay(day)-day)*microsPerDay)
	}
}

// standardOffset returns a zone's present offset without daylight saving, in microseconds.
func standardOffset(zone *time.Location) int64 {
	if zone == nil {
		return 0
	}
	_, january := time.Date(2037, time.January, 1, 0, 0, 0, 0, zone).Zone()
	_, july := time.Date(2037, time.July, 1, 0, 0, 0, 0, zone).Zone()
	return int64(min(january, july)) * timefmt.MicrosPerSecond
}
