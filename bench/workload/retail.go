package workload

import (
	_ "embed"
	"strconv"
	"strings"
)

//go:embed tpch.sql
var tpch string

//go:embed tpch.clickhouse.sql
var tpchClickHouse string

//go:embed ssb.sql
var ssb string

// TPCH returns the TPC-H suite. One query depends on the scale factor. DuckDB runs the same SQL.
func TPCH(scale float64) Suite {
	text := strings.ReplaceAll(tpch, "{fraction}", strconv.FormatFloat(0.0001/scale, 'f', -1, 64))
	return Suite{Queries: queries(text, "", tpchClickHouse), Tables: []Table{
		{Name: "lineitem", OrderBy: []string{"l_orderkey", "l_linenumber"}, Columns: parseColumns(`
			l_orderkey BIGINT, l_partkey INTEGER, l_suppkey INTEGER, l_linenumber INTEGER,
			l_quantity DECIMAL(15;2), l_extendedprice DECIMAL(15;2),
			l_discount DECIMAL(15;2), l_tax DECIMAL(15;2), l_returnflag few, l_linestatus few, l_shipdate DATE,
			l_commitdate DATE, l_receiptdate DATE,
			l_shipinstruct few, l_shipmode few, l_comment VARCHAR`)},
		{Name: "orders", OrderBy: []string{"o_orderkey"}, Columns: parseColumns(`
			o_orderkey BIGINT, o_custkey INTEGER, o_orderstatus few, o_totalprice DECIMAL(15;2),
			o_orderdate DATE, o_orderpriority few, o_clerk few,
			o_shippriority INTEGER, o_comment VARCHAR`)},
		{Name: "partsupp", OrderBy: []string{"ps_partkey", "ps_suppkey"}, Columns: parseColumns(`
			ps_partkey INTEGER, ps_suppkey INTEGER, ps_availqty INTEGER, ps_supplycost DECIMAL(15;2),
			ps_comment VARCHAR`)},
		{Name: "part", OrderBy: []string{"p_partkey"}, Columns: parseColumns(`
			p_partkey INTEGER, p_name VARCHAR, p_mfgr few, p_brand few, p_type few, p_size INTEGER,
			p_container few, p_retailprice DECIMAL(15;2),
			p_comment VARCHAR`)},
		{Name: "customer", OrderBy: []string{"c_custkey"}, Columns: parseColumns(`
			c_custkey INTEGER, c_name VARCHAR, c_address VARCHAR, c_nationkey INTEGER, c_phone VARCHAR,
			c_acctbal DECIMAL(15;2), c_mktsegment few,
			c_comment VARCHAR`)},
		{Name: "supplier", OrderBy: []string{"s_suppkey"}, Columns: parseColumns(`
			s_suppkey INTEGER, s_name VARCHAR, s_address VARCHAR, s_nationkey INTEGER, s_phone VARCHAR,
			s_acctbal DECIMAL(15;2), s_comment VARCHAR`)},
		{
			Name:    "nation",
			OrderBy: []string{"n_nationkey"},
			Columns: parseColumns("n_nationkey INTEGER, n_name few, n_regionkey INTEGER, n_comment VARCHAR"),
		},
		{
			Name:    "region",
			OrderBy: []string{"r_regionkey"},
			Columns: parseColumns("r_regionkey INTEGER, r_name few, r_comment VARCHAR"),
		},
	}}
}

// SSB is the Star Schema Benchmark.
func SSB() Suite {
	return Suite{Queries: queries(ssb, "", ""), Tables: []Table{
		{Name: "lineorder", OrderBy: []string{"lo_orderkey", "lo_linenumber"}, Columns: parseColumns(`
			lo_orderkey BIGINT, lo_linenumber INTEGER, lo_custkey INTEGER, lo_partkey INTEGER,
			lo_suppkey INTEGER, lo_orderdate INTEGER, lo_orderpriority few,
			lo_shippriority INTEGER, lo_quantity INTEGER, lo_extendedprice BIGINT, lo_ordtotalprice BIGINT,
			lo_discount INTEGER, lo_revenue BIGINT,
			lo_supplycost BIGINT, lo_tax INTEGER, lo_commitdate INTEGER, lo_shipmode few`)},
		{Name: "part", OrderBy: []string{"p_partkey"}, Columns: parseColumns(`
			p_partkey INTEGER, p_name VARCHAR, p_mfgr few, p_category few, p_brand1 few, p_color few,
			p_type few, p_size INTEGER, p_container few`)},
		{Name: "customer", OrderBy: []string{"c_custkey"}, Columns: parseColumns(`
			c_custkey INTEGER, c_name VARCHAR, c_address VARCHAR, c_city few, c_nation few, c_region few,
			c_phone VARCHAR, c_mktsegment few`)},
		{Name: "supplier", OrderBy: []string{"s_suppkey"}, Columns: parseColumns(`
			s_suppkey INTEGER, s_name VARCHAR, s_address VARCHAR, s_city few, s_nation few, s_region few,
			s_phone VARCHAR`)},
		{Name: "dates", OrderBy: []string{"d_datekey"}, Columns: parseColumns(`
			d_datekey INTEGER, d_date VARCHAR, d_dayofweek few, d_month few, d_year INTEGER,
			d_yearmonthnum INTEGER, d_yearmonth few, d_daynuminweek INTEGER,
			d_daynuminmonth INTEGER, d_daynuminyear INTEGER, d_monthnuminyear INTEGER, d_weeknuminyear INTEGER,
			d_sellingseason few, d_lastdayinweekfl INTEGER,
			d_lastdayinmonthfl INTEGER, d_holidayfl INTEGER, d_weekdayfl INTEGER`)},
	}}
}
