-- Questions whose state grows with the table.

-- Distinct patients by test.
-- H01
SELECT test, COUNT(DISTINCT _subject) FROM labs GROUP BY test;
-- A group, and a window, for each patient and test.
-- H02
SELECT test, COUNT(*), SUM(highest), MAX(results) FROM (
  SELECT test, COUNT(*) AS results, MAX(LIMITS_AS(value, 'limit')) AS highest FROM labs
  GROUP BY _subject, test) pairs
GROUP BY test;
-- H03
SELECT test, COUNT(earlier), COUNT(CASE WHEN later > earlier THEN 1 END) FROM (
  SELECT test, LIMITS_AS(value, 'limit') AS later,
    LAG(LIMITS_AS(value, 'limit')) OVER (PARTITION BY _subject, test ORDER BY taken, LIMITS_AS(value, 'limit')) AS earlier
  FROM labs WHERE value IS NOT NULL) steps
GROUP BY test;
-- A join by patient within a range of time, and percentiles in many groups after one.
-- H04
SELECT b.code_std, COUNT(*), AVG(b.value_std) FROM labs_standard a
JOIN labs_standard b ON b._subject = a._subject AND b.taken > a.taken AND b.taken <= a.taken + INTERVAL 7 DAY
WHERE a.code_std = 'CRP' AND b.code_std IN ('CREA', 'HGB') GROUP BY b.code_std;
-- H05
SELECT code_std, COUNT(*), SUM(middle), SUM(high) FROM (
  SELECT r.code_std, MEDIAN(LIMITS_AS(r.value_std, 'limit')) AS middle,
    PERCENTILE_CONT(LIMITS_AS(r.value_std, 'limit'), 0.9) AS high FROM labs_standard r
  JOIN (SELECT _subject, MIN(taken) AS first_taken FROM labs_standard WHERE code_std = 'CRP' GROUP BY _subject) f
    ON f._subject = r._subject AND r.taken >= f.first_taken
  GROUP BY r.code_std, r.sex, r._period) spreads GROUP BY code_std;
-- The time of the latest earlier result, by subquery.
-- H06
SELECT COUNT(*), COUNT(earlier), SUM(DATEDIFF(taken, earlier)) FROM (
  SELECT a.taken AS taken, (SELECT MAX(b.taken) FROM labs b
    WHERE b._subject = a._subject AND b.test IN ('CREA', 'P-crea') AND b.taken < a.taken) AS earlier
  FROM labs a WHERE a.test IN ('CREA', 'P-crea')) gaps;
-- A group and a window by keys that no source owns, as with shared patient numbers.
-- H07
SELECT test, COUNT(*), SUM(highest), MAX(results) FROM (
  SELECT test, COUNT(*) AS results, MAX(LIMITS_AS(value, 'limit')) AS highest FROM labs
  GROUP BY taken, test) pairs
GROUP BY test;
-- H08
SELECT test, COUNT(earlier), COUNT(CASE WHEN later > earlier THEN 1 END) FROM (
  SELECT test, LIMITS_AS(value, 'limit') AS later,
    LAG(LIMITS_AS(value, 'limit')) OVER (PARTITION BY born, test ORDER BY taken, LIMITS_AS(value, 'limit')) AS earlier
  FROM labs WHERE value IS NOT NULL) steps
GROUP BY test;
-- Half of the rows have one key.
-- H09
SELECT COUNT(*), SUM(times), MAX(times) FROM (
  SELECT COUNT(DISTINCT taken) AS times FROM labs GROUP BY CASE WHEN sex = 'F' THEN sample END) samples;
