-- After db-benchmark (H2O.ai, DuckDB Labs), which stores each result in a table. Here large results are summed instead.
-- CASE drops the NaN that the rivals return for tiny groups.
-- G01
SELECT id1, SUM(v1) FROM x GROUP BY id1;
-- G02
SELECT COUNT(*), SUM(a) FROM (SELECT id1, id2, SUM(v1) AS a FROM x GROUP BY id1, id2) q;
-- G03
SELECT COUNT(*), SUM(a), SUM(b) FROM (SELECT id3, SUM(v1) AS a, AVG(v3) AS b FROM x GROUP BY id3) q;
-- G04
SELECT id4, AVG(v1), AVG(v2), AVG(v3) FROM x GROUP BY id4;
-- G05
SELECT COUNT(*), SUM(a), SUM(b), SUM(c) FROM (SELECT id6, SUM(v1) AS a, SUM(v2) AS b, SUM(v3) AS c FROM x GROUP BY id6) q;
-- G06
SELECT COUNT(*), SUM(a), SUM(CASE WHEN b < 100 THEN b END) FROM (SELECT id4, id5, MEDIAN(v3) AS a, STDDEV_SAMP(v3) AS b FROM x GROUP BY id4, id5) q;
-- G07
SELECT COUNT(*), SUM(a) FROM (SELECT id3, MAX(v1) - MIN(v2) AS a FROM x GROUP BY id3) q;
-- G08
SELECT COUNT(*), SUM(v3) FROM (SELECT id6, v3, ROW_NUMBER() OVER (PARTITION BY id6 ORDER BY v3 DESC) AS n FROM x WHERE v3 IS NOT NULL) q WHERE n <= 2;
-- G09
SELECT COUNT(*), SUM(CASE WHEN a < 2 THEN a END) FROM (SELECT id2, id4, POW(CORR(v1, v2), 2) AS a FROM x GROUP BY id2, id4) q;
-- G10
SELECT COUNT(*), SUM(a), SUM(b) FROM (SELECT id1, id2, id3, id4, id5, id6, SUM(v3) AS a, COUNT(*) AS b FROM x GROUP BY id1, id2, id3, id4, id5, id6) q;
