-- What the member of a study asks. Rows about single patients are summed up, since the rivals have no pseudonyms.

-- The cookbook: the latest result, the last one before an event, a rise, reference intervals, turnaround and limits.
-- C01
SELECT test, COUNT(*), SUM(LIMITS_AS(value, 'limit')) FROM (
  SELECT test, value FROM labs
  QUALIFY ROW_NUMBER() OVER (PARTITION BY _subject, test ORDER BY taken DESC, result_id DESC) = 1) latest
GROUP BY test;
-- C02
SELECT s.ward, COUNT(*), COUNT(r.value_std), AVG(r.value_std) FROM stays s
ASOF LEFT JOIN (SELECT _subject, taken, value_std FROM labs_standard WHERE code_std = 'CREA') r
  ON r._subject = s._subject AND r.taken < s.discharged
GROUP BY s.ward;
-- C03
SELECT _source, COUNT(*), COUNT(DISTINCT _subject) FROM (
  SELECT _source, _subject, value_std, MIN(value_std) OVER recent AS lowest FROM labs_standard
  WHERE code_std = 'CREA' AND value__comparator IS NULL
  WINDOW recent AS (PARTITION BY _subject ORDER BY taken RANGE INTERVAL 48 HOUR PRECEDING)
  QUALIFY value_std - lowest >= 0.295) rises
GROUP BY _source;
-- C04
SELECT sex, TIMESTAMPDIFF(YEAR, born, taken) DIV 10 * 10 AS decade, COUNT(*),
  PERCENTILE_CONT(value_std, 0.025), PERCENTILE_CONT(value_std, 0.975)
FROM (SELECT * FROM labs_standard WHERE code_std = 'HGB' AND value__comparator IS NULL
  QUALIFY ROW_NUMBER() OVER (PARTITION BY _subject ORDER BY taken, result_id) = 1) first_results
GROUP BY sex, decade;
-- C05
SELECT test, COUNT(*), MEDIAN(minutes), PERCENTILE_CONT(minutes, 0.9), COUNT_IF(minutes <= 60)
FROM (SELECT test, (UNIX_TIMESTAMP(reported) - UNIX_TIMESTAMP(taken)) DIV 60 AS minutes FROM labs) t GROUP BY test;
-- C06
SELECT COUNT(value_std), COUNT_IF(value__comparator = '<'), AVG(IF(value__comparator = '<', 0, value_std)),
  AVG(IF(value__comparator = '<', value_std / 2, value_std)), AVG(LIMITS_AS(value_std, 'limit'))
FROM labs_standard WHERE code_std = 'CRP';

-- Counts of cohorts: a result after another; repeated results without a drug; a ward, and a result after a drug.
-- K01
WITH rows_1 AS (
  SELECT _subject AS person, r.taken AS taken FROM labs_standard AS r
  WHERE code_best IN ('HBA1C') AND unit_best = '%' AND value_best >= 6.5
    AND COALESCE(value_best__comparator, '=') NOT IN ('<', '<=') AND _subject IS NOT NULL
), patients_1 AS (SELECT person FROM rows_1 GROUP BY person), rows_2 AS (
  SELECT _subject AS person, r.taken AS taken FROM labs_standard AS r
  WHERE code_best IN ('CREA') AND unit_best = 'mg/dL' AND CERTAINLY_ABOVE(value_best, 1.25)
    AND EXISTS (SELECT 1 FROM rows_1 AS other WHERE other.person = r._subject
      AND other.taken < r.taken AND DATEDIFF(r.taken, other.taken) <= 90) AND _subject IS NOT NULL
), patients_2 AS (SELECT person FROM rows_2 GROUP BY person)
SELECT (SELECT COUNT(*) FROM patients_1) AS after_1,
  (SELECT COUNT(*) FROM patients_1 WHERE person IN (SELECT person FROM patients_2)) AS after_2;
-- K02
WITH rows_1 AS (
  SELECT _subject AS person, r.taken AS taken FROM labs_standard AS r
  WHERE code_best IN ('GLU') AND unit_best = 'mg/dL' AND CERTAINLY_ABOVE(value_best, 126) AND _subject IS NOT NULL
), patients_1 AS (
  SELECT person FROM rows_1 GROUP BY person HAVING COUNT(*) >= 2 AND DATEDIFF(MAX(taken), MIN(taken)) >= 30
), rows_2 AS (
  SELECT _subject AS person FROM drugs AS r WHERE (drug IN ('insulin', 'metformin')) AND _subject IS NOT NULL
), patients_2 AS (SELECT person FROM rows_2 GROUP BY person)
SELECT (SELECT COUNT(*) FROM patients_1) AS after_1,
  (SELECT COUNT(*) FROM patients_1 WHERE person NOT IN (SELECT person FROM patients_2)) AS after_2;
-- K03
WITH rows_1 AS (
  SELECT _subject AS person FROM stays AS r WHERE (ward IN ('cardiology', 'intensive')) AND _subject IS NOT NULL
), patients_1 AS (SELECT person FROM rows_1 GROUP BY person), rows_2 AS (
  SELECT _subject AS person, r.given AS taken FROM drugs AS r WHERE (drug IN ('heparin')) AND _subject IS NOT NULL
), patients_2 AS (SELECT person FROM rows_2 GROUP BY person), rows_3 AS (
  SELECT _subject AS person, r.taken AS taken FROM labs AS r
  WHERE test IN ('PLT') AND unit = '10^3/uL' AND CERTAINLY_BELOW(value, 200)
    AND EXISTS (SELECT 1 FROM rows_2 AS other WHERE other.person = r._subject
      AND other.taken < r.taken AND DATEDIFF(r.taken, other.taken) <= 14) AND _subject IS NOT NULL
), patients_3 AS (SELECT person FROM rows_3 GROUP BY person)
SELECT (SELECT COUNT(*) FROM patients_1) AS after_1,
  (SELECT COUNT(*) FROM patients_1 WHERE person IN (SELECT person FROM patients_2)) AS after_2,
  (SELECT COUNT(*) FROM patients_1 WHERE person IN (SELECT person FROM patients_2)
    AND person IN (SELECT person FROM patients_3)) AS after_3;

-- Cards of the first dashboard, with its filters set to one test.
-- D01
SELECT _period AS period, COUNT(*) AS results FROM labs_standard WHERE code_best = 'GLU' GROUP BY 1 ORDER BY 1;
-- D02
SELECT COUNT(DISTINCT _subject) FROM labs_standard WHERE code_best = 'GLU';
-- D03
SELECT _source AS hospital,
  100 * COUNT_IF(CERTAINLY_BELOW(value, ref_low) OR CERTAINLY_ABOVE(value, ref_high)) / NULLIF(COUNT(*), 0), COUNT(*)
FROM labs_standard WHERE code_best = 'GLU' AND value IS NOT NULL AND (ref_low IS NOT NULL OR ref_high IS NOT NULL)
GROUP BY 1 ORDER BY 2 DESC, 1;
-- D04
SELECT _period AS period, PERCENTILE_CONT(value_best, 0.05), PERCENTILE_CONT(value_best, 0.25), MEDIAN(value_best),
  PERCENTILE_CONT(value_best, 0.75), PERCENTILE_CONT(value_best, 0.95), code_best, unit_best,
  PERCENTILE_SIGN(value_best, 0.05), PERCENTILE_SIGN(value_best, 0.25), PERCENTILE_SIGN(value_best, 0.5),
  PERCENTILE_SIGN(value_best, 0.75), PERCENTILE_SIGN(value_best, 0.95)
FROM labs_standard WHERE code_best = 'GLU' AND unit_best = 'mg/dL' AND value_best IS NOT NULL
GROUP BY 1, code_best, unit_best ORDER BY 1;
-- D05
WITH chosen AS (
  SELECT _source AS code FROM labs_standard WHERE code_best = 'GLU' AND unit_best = 'mg/dL'
  GROUP BY 1 ORDER BY COUNT(*) DESC, 1 LIMIT 1)
SELECT _period AS period, IF(_source = (SELECT code FROM chosen), _source, 'All others') AS compared_hospital,
  MEDIAN(value_best), code_best, unit_best, PERCENTILE_SIGN(value_best, 0.5)
FROM labs_standard WHERE code_best = 'GLU' AND unit_best = 'mg/dL' AND value_best IS NOT NULL
GROUP BY 1, 2, code_best, unit_best ORDER BY 1, 2;
-- D06
SELECT code_best, COUNT(*) FROM labs_standard GROUP BY 1 ORDER BY 2 DESC, 1;

-- Percentiles in many groups after a join.
-- P01
SELECT code_std, COUNT(*), SUM(middle), SUM(high) FROM (
  SELECT s.diagnosis, r.code_std, MEDIAN(LIMITS_AS(r.value_std, 'limit')) AS middle,
    PERCENTILE_CONT(LIMITS_AS(r.value_std, 'limit'), 0.9) AS high
  FROM labs_standard r JOIN stays s ON s._subject = r._subject AND r.taken >= s.admitted AND r.taken <= s.discharged
  GROUP BY s.diagnosis, r.code_std) spreads GROUP BY code_std;
-- EXISTS and NOT EXISTS within a window of time.
-- P02
SELECT d.drug, COUNT(*) FROM drugs d WHERE EXISTS (
  SELECT 1 FROM labs_standard r WHERE r._subject = d._subject AND r.code_std = 'POT' AND r.value_std > 5.5
    AND r.taken > d.given AND r.taken <= d.given + INTERVAL 3 DAY)
GROUP BY d.drug;
-- P03
SELECT r.test, COUNT(*) FROM labs r WHERE r.value > r.ref_high AND NOT EXISTS (
  SELECT 1 FROM labs again WHERE again._subject = r._subject AND again.test = r.test
    AND again.taken > r.taken AND again.taken <= r.taken + INTERVAL 7 DAY)
GROUP BY r.test;
-- Several tests side by side for each sample.
-- P04
SELECT _source, COUNT(*), AVG(2 * sodium + glucose / 18 + urea / 6) FROM (
  SELECT _source, sample, MAX(CASE WHEN code_std = 'SOD' THEN value_std END) AS sodium,
    MAX(CASE WHEN code_std = 'GLU' THEN value_std END) AS glucose,
    MAX(CASE WHEN code_std = 'UREA' THEN value_std END) AS urea
  FROM labs_standard WHERE code_std IN ('SOD', 'GLU', 'UREA') GROUP BY _source, sample) samples
GROUP BY _source;
-- A regression for each patient.
-- P05
SELECT COUNT(*), AVG(ABS(slope)) FROM (
  SELECT REGR_SLOPE(value_std, elapsed) AS slope FROM (
    SELECT _subject, value_std, DATEDIFF(taken, born) AS elapsed FROM labs_standard WHERE code_std = 'CREA') r
  GROUP BY _subject HAVING COUNT(*) >= 3 AND MAX(elapsed) > MIN(elapsed)) slopes;
-- Deviations from a mean.
-- P06
SELECT r.test, SUM((LIMITS_AS(r.value, 'limit') - m.mean) * (LIMITS_AS(r.value, 'limit') - m.mean)),
  AVG(ABS(LIMITS_AS(r.value, 'limit') - m.mean))
FROM labs r JOIN (SELECT test, AVG(LIMITS_AS(value, 'limit')) AS mean FROM labs GROUP BY test) m ON m.test = r.test
GROUP BY r.test;
-- ASOF with few rows on its left.
-- P07
SELECT COUNT(*), COUNT(r.value_std), AVG(r.value_std)
FROM (SELECT _subject, given FROM drugs WHERE drug = 'cisplatin' AND dose > 800) d
ASOF LEFT JOIN (SELECT _subject, taken, value_std FROM labs_standard WHERE code_std = 'CREA') r
  ON r._subject = d._subject AND r.taken < d.given;
-- The latest row, as the one that no later row joins.
-- P08
SELECT x.ward, COUNT(*) FROM stays x LEFT JOIN stays y ON y._subject = x._subject AND y.admitted > x.admitted
WHERE y.stay IS NULL GROUP BY x.ward;
-- Readmissions, and the results of each patient.
-- P09
SELECT ward, COUNT(*), COUNT_IF(next_admitted > discharged AND next_admitted <= discharged + INTERVAL 30 DAY) FROM (
  SELECT ward, discharged, LEAD(admitted) OVER (PARTITION BY _subject ORDER BY admitted, stay) AS next_admitted FROM stays) s
GROUP BY ward;
-- P10
SELECT tests, COUNT(*), SUM(results) FROM (
  SELECT COUNT(*) AS results, COUNT(DISTINCT test) AS tests FROM labs GROUP BY _subject) patients
GROUP BY tests;
