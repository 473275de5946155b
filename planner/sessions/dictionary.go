package sessions

// dictionary primes deflate so that short statements compress well. It is part of token version 1 and must never
// change.
const dictionary = "EXPLAIN ANALYZE DESCRIBE INSERT INTO VALUES (UPDATE SET DELETE FROM CREATE TABLE LIKE REGEXP " +
	"EXISTS UNION ALL INTERVAL DAY MONTH YEAR " +
	"WITH AS (SELECT CASE WHEN THEN ELSE END PARTITION BY ROW_NUMBER() OVER (CAST(TIMESTAMP DATE '2025-01-01' IS NOT " +
	"NULL HAVING COUNT(*) > " +
	"COUNT(DISTINCT patient_id hospital_id test_code collected_at value unit LEFT JOIN INNER JOIN ON BETWEEN ? AND ? " +
	"IN (?, ?) OR " +
	"time_zone sql_mode ANSI_QUOTES STRICT_TRANS_TABLES Europe/ America/ max_execution_time sql_select_limit " +
	"ORDER BY DESC LIMIT 10 GROUP BY AVG(SUM(MIN(MAX(SELECT COUNT(*) AS n FROM labs WHERE = ? AND >= ? AND < ? " +
	"SELECT * FROM "
