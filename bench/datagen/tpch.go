package datagen

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// Nations lists the TPC-H nations with their region keys.
var Nations = [...]struct {
	Name   string
	Region int
}{
	{"ALGERIA", 0},
	{"ARGENTINA", 1},
	{"BRAZIL", 1},
	{"CANADA", 1},
	{"EGYPT", 4},
	{"ETHIOPIA", 0},
	{"FRANCE", 3},
	{"GERMANY", 3},
	{"INDIA", 2},
	{"INDONESIA", 2},
	{"IRAN", 4},
	{"IRAQ", 4},
	{"JAPAN", 2},
	{"JORDAN", 4},
	{"KENYA", 0},
	{"MOROCCO", 0},
	{"MOZAMBIQUE", 0},
	{"PERU", 1},
	{"CHINA", 2},
	{"ROMANIA", 3},
	{"SAUDI ARABIA", 4},
	{"VIETNAM", 2},
	{"RUSSIA", 3},
	{"UNITED KINGDOM", 3},
	{"UNITED STATES", 1},
}

// Regions lists the TPC-H regions.
var Regions = [...]string{"AFRICA", "AMERICA", "ASIA", "EUROPE", "MIDDLE EAST"}

var (
	segments = []string{"AUTOMOBILE", "BUILDING", "FURNITURE", "MACHINERY", "HOUSEHOLD"}
	kinds    = [3][]string{
		{"STANDARD", "SMALL", "MEDIUM", "LARGE", "ECONOMY", "PROMO"},
		{"ANODIZED", "BURNISHED", "PLATED", "POLISHED", "BRUSHED"},
		{"TIN", "NICKEL", "BRASS", "STEEL", "COPPER"},
	}
	boxes = [2][]string{
		{"SM", "LG", "MED", "JUMBO", "WRAP"}, {"CASE", "BOX", "BAG", "JAR", "PKG", "PACK", "CAN", "DRUM"},
	}
	colours = strings.Fields(
		`almond antique aquamarine azure beige bisque black blanched blue blush brown burlywood burnished
		chartreuse chiffon chocolate coral
		cornflower cornsilk cream cyan dark deep dim dodger drab firebrick floral forest frosted gainsboro
		ghost goldenrod green grey honeydew hot indian ivory khaki lace
		lavender lawn lemon light lime linen magenta maroon medium metallic midnight mint misty moccasin navajo
		navy olive orange orchid pale papaya peach peru pink plum
		powder puff purple red rose rosy royal saddle salmon sandy seashell sienna sky slate smoke snow spring
		steel tan thistle tomato turquoise violet wheat white yellow`)
)

func (r *Retail) tpch() []tableSpec {
	return []tableSpec{
		{"region", "r_regionkey,r_name,r_comment\n", int64(len(Regions)), r.region},
		{"nation", "n_nationkey,n_name,n_regionkey,n_comment\n", int64(len(Nations)), r.nation},
		{"supplier", "s_suppkey,s_name,s_address,s_nationkey,s_phone,s_acctbal,s_comment\n", r.suppliers, r.supplier},
		{
			"customer", "c_custkey,c_name,c_address,c_nationkey,c_phone,c_acctbal,c_mktsegment,c_comment\n",
			r.customers, r.customer,
		},
		{
			"part", "p_partkey,p_name,p_mfgr,p_brand,p_type,p_size,p_container,p_retailprice,p_comment\n",
			r.parts, r.part,
		},
		{"partsupp", "ps_partkey,ps_suppkey,ps_availqty,ps_supplycost,ps_comment\n", 4 * r.parts, r.partsupp},
		{
			"orders",
			"o_orderkey,o_custkey,o_orderstatus,o_totalprice,o_orderdate,o_orderpriority,o_clerk,o_shippriority," +
				"o_comment\n", r.orders, r.orderRow,
		},
		{
			"lineitem",
			"l_orderkey,l_partkey,l_suppkey,l_linenumber,l_quantity,l_extendedprice,l_discount,l_tax," +
				"l_returnflag,l_linestatus,l_shipdate,l_commitdate," +
				"l_receiptdate,l_shipinstruct,l_shipmode,l_comment\n", r.orders, r.lineRows,
		},
	}
}

func (r *Retail) region(dst []byte, d sampler, i int64) []byte {
	return word(word(number(dst, uint64(i)), Regions[i]), r.text.excerpt(d, 31, 115))
}

func (r *Retail) nation(dst []byte, d sampler, i int64) []byte {
	return word(number(word(number(dst, uint64(i)), Nations[i].Name), uint64(Nations[i].Region)),
		r.text.excerpt(d, 31, 114))
}

// person appends what suppliers and customers have alike: number, name, address, nation, phone and balance.
func (d sampler) person(dst []byte, name string, i int64) []byte {
	nation := d.below(uint64(len(Nations)))
	dst = d.address(coded(number(dst, uint64(i+1)), name, uint64(i+1), 9))
	return signed(d.phone(number(dst, nation), nation), d.between(-99_999, 999_999))
}

// signed appends cents as money, and a comma.
func signed(dst []byte, cents int64) []byte {
	if cents < 0 {
		dst, cents = append(dst, '-'), -cents
	}
	return scaled(dst, uint64(cents), 2)
}

// phone appends a number that begins with the nation's code, and a comma.
func (d sampler) phone(dst []byte, nation uint64) []byte {
	return fmt.Appendf(dst, "%d-%d-%d-%d,", nation+10, d.between(100, 999), d.between(100, 999),
		d.between(1_000, 9_999))
}

// supplier appends a supplier. Per 10,000, five have customer complaints and five have recommendations.
func (r *Retail) supplier(dst []byte, d sampler, i int64) []byte {
	dst = d.person(dst, "Supplier#", i)
	comment := r.text.excerpt(d, 25, 100)
	switch mix(r.seed^uint64(i)) % 2_000 {
	case 0:
		comment = "Customer " + comment[:len(comment)/4] + "Complaints"
	case 1:
		comment = "Customer " + comment[:len(comment)/4] + "Recommends"
	}
	return word(dst, comment)
}

func (r *Retail) customer(dst []byte, d sampler, i int64) []byte {
	return word(word(d.person(dst, "Customer#", i), d.oneOf(segments)), r.text.excerpt(d, 29, 116))
}

// colours appends five different colours.
func (d sampler) colours(dst []byte) []byte {
	var taken []uint64
	for len(taken) < 5 {
		if n := d.below(uint64(len(colours))); !slices.Contains(taken, n) {
			taken = append(taken, n)
			dst = append(append(dst, colours[n]...), ' ')
		}
	}
	dst[len(dst)-1] = ','
	return dst
}

func (r *Retail) part(dst []byte, d sampler, i int64) []byte {
	maker := uint64(d.between(1, 5))
	dst = coded(d.colours(number(dst, uint64(i+1))), "Manufacturer#", maker, 1)
	dst = coded(dst, "Brand#", maker*10+uint64(d.between(1, 5)), 2)
	dst = word(dst, d.oneOf(kinds[0])+" "+d.oneOf(kinds[1])+" "+d.oneOf(kinds[2]))
	dst = word(number(dst, uint64(d.between(1, 50))), d.oneOf(boxes[0])+" "+d.oneOf(boxes[1]))
	return word(scaled(dst, uint64(retailPrice(i+1)), 2), r.text.excerpt(d, 5, 22))
}

func (r *Retail) partsupp(dst []byte, d sampler, i int64) []byte {
	part := i/4 + 1
	dst = number(number(dst, uint64(part)), uint64(r.supplierOf(part, i%4)))
	return word(scaled(number(dst, uint64(d.between(1, 9_999))), uint64(d.between(100, 100_000)), 2),
		r.text.excerpt(d, 49, 198))
}

func (r *Retail) orderRow(dst []byte, _ sampler, i int64) []byte {
	o := r.order(i)
	dst = word(number(number(dst, uint64(o.key)), uint64(o.customer)), o.status())
	dst = word(r.date(scaled(dst, uint64(o.total()), 2), o.day), o.priority)
	return word(number(coded(dst, "Clerk#", uint64(o.clerk), 9), 0), o.comment)
}

// date appends a day and a comma.
func (r *Retail) date(dst []byte, day int) []byte {
	return append(r.days[day].AppendFormat(dst, time.DateOnly), ',')
}

func (r *Retail) lineRows(dst []byte, _ sampler, i int64) []byte {
	o := r.order(i)
	for n, l := range o.lines {
		for _, v := range []int64{o.key, l.part, l.supplier, int64(n + 1), l.quantity} {
			dst = number(dst, uint64(v))
		}
		dst = scaled(scaled(scaled(dst, uint64(l.price), 2), uint64(l.discount), 2), uint64(l.tax), 2)
		dst = r.date(r.date(r.date(word(word(dst, l.returned), l.status), l.shipped), l.committed), l.received)
		dst = word(word(word(dst, l.instruct), l.mode), l.comment)
		dst[len(dst)-1] = '\n'
	}
	return dst
}
