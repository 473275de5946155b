-- ClickHouse's own MEDIAN samples.
-- G06
SELECT COUNT(*), SUM(a), SUM(CASE WHEN b < 100 THEN b END) FROM (SELECT id4, id5, quantileExactInclusive(0.5)(v3) AS a, STDDEV_SAMP(v3) AS b FROM x GROUP BY id4, id5) q;
