-- Questions of the same kinds as in analyst_tuned.sql, which have guided no tuning. Before you tune by them, move them
-- there, and write fifty new ones.

-- Kidneys, liver and blood, as in MIMIC's concepts.
-- G01
SELECT stage, COUNT(*), COUNT(DISTINCT _subject) FROM (
  SELECT _subject, CASE WHEN 2 * value >= 4 * lowest THEN 2 WHEN 2 * value >= 3 * lowest THEN 1 ELSE 0 END AS stage FROM (
    SELECT _subject, value, MIN(value) OVER (PARTITION BY _subject) AS lowest FROM labs WHERE test = 'P-crea') results) stages
GROUP BY stage;
-- G02
SELECT COUNT(*), AVG(age * ast / (plt * SQRT(alt))) FROM (
  SELECT _source, sample, MAX(YEAR(taken) - YEAR(born)) AS age,
    MAX(CASE WHEN test = 'AST' THEN CAST(value AS DOUBLE) END) AS ast,
    MAX(CASE WHEN test = 'ALT' THEN CAST(value AS DOUBLE) END) AS alt,
    MAX(CASE WHEN test = 'PLT' THEN CAST(value AS DOUBLE) END) AS plt
  FROM labs WHERE test IN ('AST', 'ALT', 'PLT') GROUP BY _source, sample) samples WHERE alt > 0 AND plt > 0;
-- G03
SELECT COUNT(*), SUM(sod_min), SUM(sod_max), SUM(pot_min), SUM(pot_max), SUM(glu_min), SUM(glu_max) FROM (
  SELECT _subject, _period, MIN(CASE WHEN code_std = 'SOD' THEN value_std END) AS sod_min,
    MAX(CASE WHEN code_std = 'SOD' THEN value_std END) AS sod_max, MIN(CASE WHEN code_std = 'POT' THEN value_std END) AS pot_min,
    MAX(CASE WHEN code_std = 'POT' THEN value_std END) AS pot_max, MIN(CASE WHEN code_std = 'GLU' THEN value_std END) AS glu_min,
    MAX(CASE WHEN code_std = 'GLU' THEN value_std END) AS glu_max
  FROM labs_standard WHERE code_std IN ('SOD', 'POT', 'GLU') GROUP BY _subject, _period) months;
-- G04
SELECT COUNT(*), COUNT(DISTINCT k._subject) FROM labs k
JOIN labs r ON r._subject = k._subject AND r.taken > k.taken AND r.taken <= k.taken + INTERVAL 3 DAY
WHERE k.test = 'POT' AND k.value > 5.1 AND r.test = 'POT';
-- G05
SELECT COUNT(*), AVG(mean_of_three) FROM (
  SELECT AVG(value) OVER (PARTITION BY _subject ORDER BY taken, result_id ROWS 2 PRECEDING) AS mean_of_three FROM labs
  WHERE test = 'WBC') smoothed;
-- G06
SELECT sex, COUNT(*), COUNT_IF(sex = 'F' AND lowest < 12 OR sex = 'M' AND lowest < 13) FROM (
  SELECT _subject, sex, MIN(value_std) AS lowest FROM labs_standard WHERE code_std = 'HGB' GROUP BY _subject, sex) people GROUP BY sex;
-- G07
SELECT visit, COUNT(*), AVG(value) FROM (
  SELECT value, ROW_NUMBER() OVER (PARTITION BY _subject ORDER BY taken, result_id) AS visit FROM labs WHERE test = 'INR') visits
WHERE visit <= 10 GROUP BY visit;
-- G08
SELECT COUNT(*), SUM(days) FROM (
  SELECT _subject, COUNT(DISTINCT CAST(taken AS DATE)) AS days FROM labs WHERE test IN ('CREA', 'P-crea', 'HGB', 'P-hgb')
  GROUP BY _subject) people WHERE days >= 5;
-- G09
SELECT COUNT(*), SUM(l.value) FROM labs l
JOIN (SELECT _subject, MAX(taken) AS latest FROM labs WHERE test = 'PLT' GROUP BY _subject) m
  ON m._subject = l._subject AND m.latest = l.taken
WHERE l.test = 'PLT';
-- G10
SELECT FLOOR(share * 10) AS tenth, COUNT(*) FROM (
  SELECT _subject, AVG(CASE WHEN value BETWEEN 70 AND 140 THEN 1e0 ELSE 0e0 END) + 1e-9 AS share FROM labs WHERE test = 'GLU'
  GROUP BY _subject HAVING COUNT(*) >= 4) people GROUP BY 1;

-- Features and incidence, as in OHDSI's studies.
-- G11
WITH entry AS (SELECT _subject, MIN(taken) AS began FROM labs WHERE test = 'ALT' AND value > ref_high GROUP BY _subject)
SELECT l.test, COUNT(DISTINCT l._subject) FROM labs l JOIN entry e ON e._subject = l._subject
WHERE l.taken < e.began AND l.taken >= e.began - INTERVAL 180 DAY AND l.value > l.ref_high GROUP BY l.test;
-- G12
SELECT _source, COUNT(*), SUM(DATEDIFF(ended, began)) FROM (
  SELECT _source, _subject, MIN(taken) AS began, MAX(taken) AS ended FROM labs WHERE _period <= '2024-09'
  GROUP BY _source, _subject) people GROUP BY _source;
-- G13
SELECT COUNT(*) FROM (
  SELECT _subject FROM labs WHERE _period = '2024-01' EXCEPT DISTINCT SELECT _subject FROM labs WHERE _period >= '2024-10') lost;
-- G14
SELECT a.test AS one, b.test AS other, COUNT(*) FROM
  (SELECT DISTINCT _subject, test FROM labs WHERE test IN ('TSH', 'INR', 'HBA1C', 'ALT') AND value > ref_high) a
JOIN (SELECT DISTINCT _subject, test FROM labs WHERE test IN ('TSH', 'INR', 'HBA1C', 'ALT') AND value > ref_high) b
  ON b._subject = a._subject AND b.test > a.test GROUP BY 1, 2;
-- G15
SELECT YEAR(born) AS year_born, COUNT(DISTINCT _subject) FROM labs GROUP BY 1 ORDER BY 1;
-- G16
SELECT test, MEDIAN(results), MAX(results) FROM (
  SELECT test, _subject, CAST(COUNT(*) AS DOUBLE) AS results FROM labs WHERE test LIKE 'X00%' GROUP BY test, _subject) people GROUP BY test;
-- G17
SELECT test, COUNT(*) FROM (
  SELECT test FROM labs WHERE value > ref_high AND _source = 'H0001'
  QUALIFY ROW_NUMBER() OVER (PARTITION BY _subject ORDER BY taken, result_id) = 1) firsts GROUP BY test;
-- G18
SELECT QUARTER(taken) AS quarter_taken, COUNT(DISTINCT _subject), COUNT(*) FROM labs_standard
WHERE code_std = 'HBA1C' AND value_std >= 5.7 AND TIMESTAMPDIFF(YEAR, born, taken) >= 45 GROUP BY 1;
-- G19
SELECT COUNT(*), AVG(value) FROM labs WHERE test = 'UREA'
AND _subject IN (SELECT _subject FROM labs GROUP BY _subject HAVING COUNT(*) > 100);
-- G20
SELECT sex, COUNT(*), AVG(later - earlier) FROM (
  SELECT _subject, sex, AVG(CASE WHEN _period <= '2024-06' THEN value END) AS earlier,
    AVG(CASE WHEN _period > '2024-06' THEN value END) AS later
  FROM labs WHERE test = 'SOD' GROUP BY _subject, sex) people WHERE earlier IS NOT NULL AND later IS NOT NULL GROUP BY sex;

-- Completeness and plausibility.
-- G21
SELECT test, _period, COUNT(*) FROM labs GROUP BY test, _period;
-- G22
SELECT _source, COUNT(DISTINCT test), COUNT(DISTINCT sample), COUNT(*) FROM labs WHERE _period >= '2024-10' GROUP BY _source;
-- G23
SELECT test, COUNT(*), COUNT(value__comparator) FROM labs GROUP BY test HAVING COUNT(value__comparator) > 0;
-- G24
SELECT _period, COUNT_IF(DATE_FORMAT(taken, '%Y-%m') <> _period) FROM labs GROUP BY _period;
-- G25
SELECT test, ref_low, ref_high, sex, COUNT(*) FROM labs WHERE _source = 'H0003' GROUP BY test, ref_low, ref_high, sex;
-- G26
SELECT COUNT(*) FROM (SELECT _source, sample FROM labs GROUP BY _source, sample HAVING MIN(reported) <> MAX(reported)) samples;
-- G27
SELECT value, COUNT(*) AS times FROM labs WHERE test = 'P-urea' GROUP BY value ORDER BY times DESC, value LIMIT 10;
-- G28
SELECT _source, test, COUNT(*) FROM labs
WHERE (value > 2 * ref_high OR 2 * value < ref_low) AND value__comparator IS NULL GROUP BY _source, test;
-- G29
SELECT UPPER(TRIM(unit)) AS spelling, COUNT(DISTINCT test), COUNT(*) FROM labs GROUP BY 1;
-- G30
SELECT DATEDIFF(reported, taken) AS days, COUNT(*) FROM labs GROUP BY 1;

-- Moving averages, peers and workload.
-- G31
SELECT _source, CAST(taken AS DATE) AS day_taken, COUNT(*), AVG(value), STDDEV_SAMP(value) FROM labs
WHERE test IN ('POT', 'P-pot') GROUP BY 1, 2 HAVING COUNT(*) > 1;
-- G32
SELECT COUNT(*), COUNT_IF(moving > 141) FROM (
  SELECT AVG(CAST(value AS DOUBLE)) OVER (PARTITION BY _source ORDER BY taken, result_id ROWS 19 PRECEDING) + 1e-7 AS moving
  FROM labs WHERE test = 'SOD') windows;
-- G33
SELECT code_std, PERCENTILE_CONT(value_std, 0.25), MEDIAN(value_std), PERCENTILE_CONT(value_std, 0.75) FROM labs_standard
WHERE code_std IN ('CREA', 'UREA', 'HGB', 'PLT', 'ALT') AND sex = 'M' GROUP BY code_std;
-- G34
SELECT _source, test, results, RANK() OVER (PARTITION BY _source ORDER BY results DESC) FROM (
  SELECT _source, test, COUNT(*) AS results FROM labs WHERE taken >= '2024-11-01 00:00:00' GROUP BY _source, test) volumes;
-- G35
SELECT _source, MAX(results) FROM (
  SELECT _source, DATE_TRUNC('hour', taken) AS hour_taken, COUNT(*) AS results FROM labs GROUP BY 1, 2) hours GROUP BY _source;
-- G36
SELECT _period, AVG(UNIX_TIMESTAMP(reported) - UNIX_TIMESTAMP(taken)), MAX(UNIX_TIMESTAMP(reported) - UNIX_TIMESTAMP(taken))
FROM labs GROUP BY _period;
-- G37
SELECT sex, AVG((value - ref_low) / width), COUNT(*) FROM (
  SELECT sex, value, ref_low, ref_high - ref_low AS width FROM labs WHERE test = 'PLT') ranges GROUP BY sex;
-- G38
SELECT FLOOR(LN(CAST(value AS DOUBLE)) * 7) AS bin, COUNT(*) FROM labs WHERE test = 'AST' AND value > 0 GROUP BY 1;
-- G39
SELECT COUNT(*), COUNT_IF(b.result_id IS NULL) FROM labs a
LEFT JOIN (SELECT _source, sample, result_id FROM labs WHERE test = 'GLU') b ON b._source = a._source AND b.sample = a.sample
WHERE a.test = 'HBA1C';
-- G40
SELECT _source, CORR(CAST(value AS DOUBLE), CAST(YEAR(taken) - YEAR(born) AS DOUBLE)) FROM labs WHERE test = 'CREA' GROUP BY _source;

-- What BI tools send.
-- G41
SELECT DISTINCT _source, _period FROM labs ORDER BY _source, _period;
-- G42
SELECT COUNT(DISTINCT _subject) FROM labs WHERE sex = 'F' AND born < '1960-01-01' AND taken >= '2024-09-01 00:00:00';
-- G43
SELECT sex, _source, AVG(value_std) FROM labs_standard
WHERE code_std = 'X033' AND taken >= '2024-02-01 00:00:00' AND taken < '2024-08-01 00:00:00' GROUP BY sex, _source;
-- G44
SELECT CASE WHEN YEAR(born) > 2005 THEN 'children' WHEN YEAR(born) > 1959 THEN 'adults' ELSE 'seniors' END AS ages, sex, COUNT(*)
FROM labs GROUP BY 1, 2 ORDER BY 1, 2;
-- G45
SELECT CASE WHEN test IN ('CREA', 'UREA', 'SOD', 'POT') THEN 'chemistry' WHEN test IN ('HGB', 'WBC', 'PLT') THEN 'blood'
  ELSE 'other' END AS department, CAST(DATE_TRUNC('month', taken) AS DATE) AS month_taken, COUNT(*) FROM labs GROUP BY 1, 2;
-- G46
SELECT _source, result_id, sample, sex, born, taken, reported, test, value, unit, ref_low, ref_high FROM labs
WHERE test IN ('HGB', 'WBC', 'PLT') ORDER BY taken DESC, result_id, _source LIMIT 1000 OFFSET 20000;
-- G47
SELECT _source, sex, born, taken, value_std, unit_std FROM labs_standard WHERE code_std = 'INR';
-- G48
SELECT _source, taken, test, value FROM labs WHERE result_id IN ('R000001234', 'R000004321', 'R000000007');
-- G49
SELECT test FROM labs WHERE test LIKE '%h%' GROUP BY test ORDER BY test LIMIT 50;
-- G50
SELECT COUNT(*), COUNT_IF(value > ref_high), COUNT(DISTINCT _source) FROM labs
WHERE taken >= '2024-12-20 00:00:00' AND taken < '2024-12-27 00:00:00';
