package conformance

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Sizes of the tables of the star schema.
const (
	ssbCustomers = 60
	ssbSuppliers = 40
	ssbParts     = 100
	ssbLines     = 4000
)

func (d sampler) ssb() []Table {
	return []Table{
		d.dates(), d.parties("customer", "c", ssbCustomers), d.parties("supplier", "s", ssbSuppliers),
		d.products(), d.lines(),
	}
}

func dateKey(t time.Time) int { return t.Year()*10000 + int(t.Month())*100 + t.Day() }

func (d sampler) dates() Table {
	t := table("dates", "d_datekey INT, d_date VARCHAR, d_dayofweek VARCHAR, d_month VARCHAR, d_year INT, "+
		"d_yearmonthnum INT, d_yearmonth VARCHAR, d_daynuminyear INT, d_weeknuminyear INT")
	for at := date(1992, 1, 1); at.Year() < 1999; at = at.AddDate(0, 0, 1) {
		t.add(dateKey(at), at.Format("January 2 2006"), at.Weekday(), at.Month(), at.Year(), dateKey(at)/100,
			at.Format("Jan2006"), at.YearDay(), (at.YearDay()-1)/7+1)
	}
	return t
}

// parties generates customers or suppliers, in few enough locations that joins find matches.
func (d sampler) parties(name, prefix string, n int) Table {
	columns := "x_custkey INT, x_name VARCHAR, x_city VARCHAR, x_nation VARCHAR, x_region VARCHAR, x_phone VARCHAR"
	if prefix == "s" {
		columns = strings.Replace(columns, "cust", "supp", 1)
	}
	t := table(name, strings.ReplaceAll(columns, "x_", prefix+"_"))
	for i := 1; i <= n; i++ {
		nation, region, _ := strings.Cut(d.of("UNITED STATES/AMERICA", "UNITED KINGDOM/EUROPE", "UNITED KINGDOM/EUROPE",
			"CHINA/ASIA", "INDIA/ASIA", "ARGENTINA/AMERICA", "FRANCE/EUROPE"), "/")
		city := fmt.Sprintf("%-9.9s%s", nation, d.of("1", "5"))
		t.add(i, fmt.Sprintf("%s#%09d", name, i), city, nation, region, d.phone(i%25))
	}
	return t
}

func (d sampler) products() Table {
	t := table("part", "p_partkey INT, p_name VARCHAR, p_mfgr VARCHAR, p_category VARCHAR, p_brand1 VARCHAR, p_color "+
		"VARCHAR, p_size INT")
	for i := 1; i <= ssbParts; i++ {
		category := d.of("MFGR#12", "MFGR#14", "MFGR#22", "MFGR#22")
		t.add(i, d.words(), category[:6], category, category+strconv.Itoa(d.between(20, 29)),
			d.of("red", "green", "navy"), d.between(1, 50))
	}
	return t
}

func (d sampler) lines() Table {
	t := table("lineorder", "lo_orderkey INT, lo_linenumber INT, lo_custkey INT, lo_partkey INT, lo_suppkey INT, "+
		"lo_orderdate INT, lo_quantity INT, lo_extendedprice BIGINT, lo_discount INT, lo_revenue BIGINT, "+
		"lo_supplycost BIGINT")
	days := []time.Time{
		date(1992, 5, 2), date(1993, 3, 8), date(1993, 11, 30), date(1994, 1, 12), date(1994, 1, 27), date(1994, 2, 7),
		date(1994, 2, 9), date(1995, 7, 1), date(1996, 9, 19),
		date(1997, 2, 14), date(1997, 12, 3), date(1997, 12, 24), date(1998, 4, 6),
	}
	for i := range ssbLines {
		price, discount := d.between(90000, 5000000), d.IntN(11)
		t.add(i/4+1, i%4+1, d.between(1, ssbCustomers), d.between(1, ssbParts), d.between(1, ssbSuppliers),
			dateKey(days[d.IntN(len(days))]), d.between(1, 50),
			price, discount, price*(100-discount)/100, price*6/10)
	}
	return t
}
