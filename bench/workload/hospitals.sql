-- What analysts and BI tools ask of a platform with many hospitals. These questions must guide no tuning: work on
-- queries of your own, and use these to judge the outcome.
--
-- {last} is the first day of the last month, and {recent} that of the month two before. Half of the hospitals have
-- local codes, such as P-crea. Tests from X000 on are rare.

-- Volumes.
-- A01
SELECT test, COUNT(*) AS results FROM labs GROUP BY test ORDER BY results DESC, test LIMIT 50;
-- A02
SELECT COUNT(*) FROM labs WHERE test = 'HGB';
-- A03
SELECT COUNT(*), COUNT(DISTINCT _source) FROM labs WHERE test IN ('X093', 'P-x093');
-- A04
SELECT test, COUNT(*) FROM labs WHERE taken >= '{last} 00:00:00' AND taken < '{last} 23:59:59' GROUP BY test;
-- A05
SELECT test, unit, COUNT(*), MIN(LIMITS_AS(value, 'limit')), MAX(value) FROM labs
WHERE _source = 'H0004' GROUP BY test, unit;

-- Charts over time.
-- A06
SELECT CAST(DATE_TRUNC('month', taken) AS DATE) AS month_taken, MEDIAN(value), COUNT(*) FROM labs
WHERE test = 'POT' GROUP BY 1 ORDER BY 1;
-- A07
SELECT DATE_FORMAT(taken, '%Y-%m') AS month_taken, MEDIAN(value) FROM labs WHERE test = 'X141' GROUP BY 1 ORDER BY 1;
-- A08
SELECT CAST(taken AS DATE) AS day_taken, COUNT(*), AVG(value) FROM labs
WHERE test = 'WBC' AND taken >= '{recent} 00:00:00' GROUP BY 1 ORDER BY 1;
-- A09
SELECT unit, COUNT(*), AVG(value) FROM labs WHERE test = 'X200' AND taken >= '{recent} 00:00:00' GROUP BY unit;
-- A10
SELECT YEAR(taken) AS year_taken, QUARTER(taken) AS quarter_taken, COUNT(*), AVG(LIMITS_AS(value_std, 'limit'))
FROM labs_standard WHERE code_std = 'TSH' GROUP BY 1, 2 ORDER BY 1, 2;

-- Distributions and comparisons of hospitals.
-- A11
SELECT sex, COUNT(*), PERCENTILE_CONT(value, 0.025), PERCENTILE_CONT(value, 0.975) FROM labs
WHERE test = 'ALT' AND value__comparator IS NULL GROUP BY sex;
-- A12
SELECT FLOOR(value) AS bin, COUNT(*) FROM labs WHERE test = 'HBA1C' GROUP BY 1 ORDER BY 1;
-- A13
SELECT _source, COUNT(*), COUNT_IF(value > ref_high), COUNT_IF(value < ref_low) FROM labs
WHERE test IN ('SOD', 'P-sod') GROUP BY _source;
-- A14
SELECT _source, COUNT(*), MEDIAN(value_std) FROM labs_standard
WHERE code_std = 'X057' AND taken >= '{recent} 00:00:00' GROUP BY _source;
-- A15
SELECT HOUR(taken) AS hour_taken, COUNT(*), AVG(UNIX_TIMESTAMP(reported) - UNIX_TIMESTAMP(taken)) FROM labs
WHERE test IN ('INR', 'P-inr') GROUP BY 1 ORDER BY 1;

-- Patients. Rows about single patients are summed up, since the rivals have no pseudonyms.
-- A16
SELECT COUNT(DISTINCT _subject) FROM labs WHERE test IN ('CRP', 'P-crp') AND taken >= '{recent} 00:00:00';
-- A17
SELECT _period, COUNT(DISTINCT _subject), COUNT(*) FROM labs WHERE test IN ('X170', 'P-x170') GROUP BY _period;
-- A18
SELECT COUNT(DISTINCT _subject) FROM labs WHERE test = 'BILI' AND value > ref_high
AND _subject IN (SELECT _subject FROM labs WHERE test = 'PLT' AND value < ref_low);
-- A19
SELECT sex, COUNT(*), SUM(value) FROM (
  SELECT sex, value FROM labs WHERE test = 'UREA'
  QUALIFY ROW_NUMBER() OVER (PARTITION BY _subject ORDER BY taken DESC, result_id DESC) = 1) latest
GROUP BY sex;
-- A20
SELECT results, COUNT(*) FROM (
  SELECT _subject, test, COUNT(*) AS results FROM labs WHERE taken >= '{recent} 00:00:00' GROUP BY _subject, test) repeats
GROUP BY results;

-- A list for review.
-- A21
SELECT _source, taken, value FROM labs WHERE test = 'AST' AND taken >= '{last} 00:00:00'
ORDER BY value DESC, taken, _source LIMIT 20;
