-- ClickHouse reads 0.8 as a double, and its own MEDIAN samples.
-- U05
SELECT ward, SUM(CASE WHEN insured THEN cost * toDecimal64('0.8', 1) ELSE toDecimal64(cost, 3) END) FROM visits GROUP BY ward;
-- U12
SELECT ward, quantileExactInclusive(0.5)(risk), STDDEV_SAMP(risk) FROM visits GROUP BY ward;
