package conformance

import (
	"fmt"
	"strings"
	"time"

	"github.com/assaydb/assay/bench/datagen"
	"github.com/assaydb/assay/bench/workload"
)

// Sizes of the tables that are not fixed.
const (
	tpchSuppliers = 24
	tpchCustomers = 90
	tpchParts     = 120
	tpchOrders    = 700
)

// tpchTable is an empty table of the full benchmark.
func tpchTable(name string) Table {
	t := Table{Name: name}
	for _, full := range workload.TPCH(1).Tables {
		if full.Name == name {
			for _, c := range full.Columns {
				t.Columns = append(t.Columns, c.Name+" "+c.Type)
			}
		}
	}
	return t
}

func (d sampler) tpch() []Table {
	return append(append(d.places(), d.people()...), append(d.goods(), d.sales()...)...)
}

func (d sampler) places() []Table {
	region, nation := tpchTable("region"), tpchTable("nation")
	for i, n := range datagen.Regions {
		region.add(i, n, d.words())
	}
	for i, n := range datagen.Nations {
		nation.add(i, n.Name, n.Region, d.words())
	}
	return []Table{region, nation}
}

// nation favors the nations that the queries mention.
func (d sampler) nation() int {
	often := [...]int{2, 3, 6, 7, 8, 18, 20}
	if d.IntN(4) > 0 {
		return often[d.IntN(len(often))]
	}
	return d.IntN(len(datagen.Nations))
}

func (d sampler) words() string {
	list := make([]string, d.between(2, 5))
	for i := range list {
		list[i] = d.of("carefully", "final", "special", "requests", "deposits", "sleep", "Customer", "Complaints",
			"ironic", "express")
	}
	return strings.Join(list, " ")
}

func (d sampler) phone(nation int) string {
	return fmt.Sprintf("%d-%03d-%03d-%04d", nation+10, d.IntN(1000), d.IntN(1000), d.IntN(10000))
}

func (d sampler) people() []Table {
	supplier := tpchTable("supplier")
	customer := tpchTable("customer")
	for i := 1; i <= tpchSuppliers; i++ {
		n := d.nation()
		supplier.add(i, fmt.Sprintf("Supplier#%09d", i), d.words(), n, d.phone(n), money(d.between(-99999, 999999)),
			d.words())
	}

	for i := 1; i <= tpchCustomers; i++ {
		n := d.nation()
		segment := d.of("AUTOMOBILE", "BUILDING", "FURNITURE", "MACHINERY", "HOUSEHOLD")
		customer.add(i, fmt.Sprintf("Customer#%09d", i), d.words(), n, d.phone(n), money(d.between(-99999, 999999)),
			segment, d.words())
	}
	return []Table{supplier, customer}
}

func (d sampler) goods() []Table {
	part := tpchTable("part")
	partsupp := tpchTable("partsupp")
	for i := 1; i <= tpchParts; i++ {
		brand := d.of("12", "23", "34", "45")
		kind := d.of("ECONOMY", "PROMO", "MEDIUM", "SMALL") + " " + d.of("ANODIZED", "POLISHED") + " " + d.of("STEEL",
			"BRASS", "TIN")
		size := []int{1, 3, 5, 9, 14, 15, 19, 23, 36, 45, 49}[d.IntN(11)]
		box := d.of("SM", "MED", "LG") + " " + d.of("CASE", "BOX", "PACK", "PKG", "BAG")
		part.add(i, d.of("forest", "green", "almond")+" "+d.of("green", "blush", "linen"), "Manufacturer#"+brand[:1],
			"Brand#"+brand, kind, size, box, money(90000+i*10), d.words())
		for k := range 4 {
			partsupp.add(i, supplierOf(i, k), d.between(1, 200), money(d.between(100, 100000)), d.words())
		}
	}
	return []Table{part, partsupp}
}

// supplierOf is the k-th of the four suppliers of a part.
func supplierOf(part, k int) int { return (part+k*(tpchSuppliers/4+1))%tpchSuppliers + 1 }

func (d sampler) sales() []Table {
	orders := tpchTable("orders")
	lineitem := tpchTable("lineitem")
	for o := 1; o <= tpchOrders; o++ {
		at := date(1992, 1, 1).AddDate(0, 0, d.IntN(2400))
		open, lines, total := 0, d.between(1, 7), 0
		large := d.IntN(20) == 0
		for l := 1; l <= lines; l++ {
			quantity := d.between(1, 50)
			if large {
				quantity = d.between(45, 50)
			}
			price := quantity * d.between(90000, 110000)
			total += price
			if d.item(&lineitem, at, o, l, quantity, price) {
				open++
			}
		}

		status := map[bool]string{true: "P", false: "F"}[open > 0]
		if open == lines {
			status = "O"
		}

		customer := d.between(1, tpchCustomers*2/3) // a third never orders
		orders.add(o, customer, status, money(total), day(at),
			d.of("1-URGENT", "2-HIGH", "3-MEDIUM", "4-NOT SPECIFIED", "5-LOW"), fmt.Sprintf("Clerk#%03d", d.IntN(50)),
			0, d.words())
	}
	return []Table{orders, lineitem}
}

// item adds a line of an order and reports whether it is open.
func (d sampler) item(to *Table, at time.Time, order, line, quantity, price int) bool {
	shipped := at.AddDate(0, 0, d.between(1, 121))
	committed, received := at.AddDate(0, 0, d.between(30, 90)), shipped.AddDate(0, 0, d.between(1, 30))
	now := date(1995, 6, 17)
	flag, status := "N", "O"
	if !received.After(now) {
		flag = d.of("R", "A")
	}
	if !shipped.After(now) {
		status = "F"
	}

	part := d.between(1, tpchParts)
	to.add(order, part, supplierOf(part, d.IntN(4)), line, quantity, money(price), money(d.IntN(11)), money(d.IntN(9)),
		flag, status, day(shipped), day(committed), day(received),
		d.of("DELIVER IN PERSON", "DELIVER IN PERSON", "COLLECT COD", "NONE"),
		d.of("AIR", "AIR REG", "MAIL", "SHIP", "TRUCK"), d.words())
	return status == "O"
}
