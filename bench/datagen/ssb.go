package datagen

import (
	"fmt"
	"time"
)

func (r *Retail) ssb() []tableSpec {
	return []tableSpec{
		{
			"dates",
			"d_datekey,d_date,d_dayofweek,d_month,d_year,d_yearmonthnum,d_yearmonth,d_daynuminweek," +
				"d_daynuminmonth,d_daynuminyear,d_monthnuminyear," +
				"d_weeknuminyear,d_sellingseason,d_lastdayinweekfl,d_lastdayinmonthfl,d_holidayfl,d_weekdayfl\n", int64(
				len(r.days)), r.calendar,
		},
		{
			"customer", "c_custkey,c_name,c_address,c_city,c_nation,c_region,c_phone,c_mktsegment\n",
			r.customers, r.buyer,
		},
		{"supplier", "s_suppkey,s_name,s_address,s_city,s_nation,s_region,s_phone\n", r.suppliers, r.seller},
		{"part", "p_partkey,p_name,p_mfgr,p_category,p_brand1,p_color,p_type,p_size,p_container\n", r.parts, r.product},
		{
			"lineorder",
			"lo_orderkey,lo_linenumber,lo_custkey,lo_partkey,lo_suppkey,lo_orderdate,lo_orderpriority," +
				"lo_shippriority,lo_quantity,lo_extendedprice," +
				"lo_ordtotalprice,lo_discount,lo_revenue,lo_supplycost,lo_tax,lo_commitdate,lo_shipmode\n",
			r.orders, r.lineorders,
		},
	}
}

// dateKey is a day as the number 19920131.
func (r *Retail) dateKey(day int) uint64 {
	y, m, d := r.days[day].Date()
	return uint64(y*10_000 + int(m)*100 + d)
}

func (r *Retail) calendar(dst []byte, _ sampler, i int64) []byte {
	at := r.days[i]
	seasons := [...]string{
		"Winter", "Winter", "Spring", "Spring", "Spring", "Summer", "Summer", "Summer", "Fall", "Fall",
		"Christmas", "Christmas",
	}
	lastInMonth, holiday := at.AddDate(0, 0, 1).Day() == 1, at.Day() == 25 && at.Month() == time.December ||
		at.YearDay() == 1
	weekday := at.Weekday() != time.Saturday && at.Weekday() != time.Sunday
	return fmt.Appendf(dst, "%d,%s,%s,%s,%d,%d,%s,%d,%d,%d,%d,%d,%s,%d,%d,%d,%d,",
		r.dateKey(int(i)), at.Format("January 2 2006"), at.Weekday(), at.Month(), at.Year(),
		r.dateKey(int(i))/100, at.Format("Jan2006"), int(at.Weekday())+1, at.Day(), at.YearDay(), int(at.Month()),
		(at.YearDay()-1)/7+1, seasons[at.Month()-1],
		bit(at.Weekday() == time.Saturday), bit(lastInMonth), bit(holiday), bit(weekday))
}

func bit(b bool) int {
	if b {
		return 1
	}
	return 0
}

// party appends number, name, address, city, nation, region and phone; a nation has ten cities.
func (d sampler) party(dst []byte, name string, i int64) []byte {
	n := d.below(uint64(len(Nations)))
	dst = d.address(coded(number(dst, uint64(i+1)), name, uint64(i+1), 9))
	dst = fmt.Appendf(dst, "%-9.9s%d,%s,%s,", Nations[n].Name, d.below(10), Nations[n].Name, Regions[Nations[n].Region])
	return d.phone(dst, n)
}

func (r *Retail) buyer(dst []byte, d sampler, i int64) []byte {
	return word(d.party(dst, "Customer#", i), d.oneOf(segments))
}

func (r *Retail) seller(dst []byte, d sampler, i int64) []byte {
	return d.party(dst, "Supplier#", i)
}

// product: five makers have five categories each, and a category has 40 brands.
func (r *Retail) product(dst []byte, d sampler, i int64) []byte {
	maker, category, brand := d.between(1, 5), d.between(1, 5), d.between(1, 40)
	dst = fmt.Appendf(number(dst, uint64(i+1)), "%s %s,MFGR#%d,MFGR#%d%d,MFGR#%d%d%d,",
		d.oneOf(colours), d.oneOf(colours), maker, maker, category, maker, category, brand)
	dst = word(word(dst, d.oneOf(colours)), d.oneOf(kinds[0])+" "+d.oneOf(kinds[1])+" "+d.oneOf(kinds[2]))
	return word(number(dst, uint64(d.between(1, 50))), d.oneOf(boxes[0])+" "+d.oneOf(boxes[1]))
}

func (r *Retail) lineorders(dst []byte, _ sampler, i int64) []byte {
	o := r.order(i)
	total := uint64(o.total())
	for n, l := range o.lines {
		for _, v := range []int64{o.key, int64(n + 1), o.customer, l.part, l.supplier, int64(r.dateKey(o.day))} {
			dst = number(dst, uint64(v))
		}
		dst = number(word(dst, o.priority), 0)
		for _, v := range []int64{
			l.quantity, l.price, int64(total), l.discount, l.price * (100 - l.discount) / 100,
			retailPrice(l.part) * 6 / 10, l.tax, int64(r.dateKey(l.committed)),
		} {
			dst = number(dst, uint64(v))
		}
		dst = word(dst, l.mode)
		dst[len(dst)-1] = '\n'
	}
	return dst
}
