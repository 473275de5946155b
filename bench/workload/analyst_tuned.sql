-- Questions of an analyst that have guided tuning. They follow the kinds in the MIMIC code repository's concepts, in
-- OHDSI's Achilles and cohort definitions, in reports of laboratory quality, and in what BI tools generate.
-- Rows about single patients are summed up, since the rivals have no pseudonyms.

-- A column for each test.
-- E01
SELECT COUNT(*), COUNT(crea), SUM(urea), SUM(sod), SUM(pot), SUM(hgb), SUM(wbc), SUM(plt), SUM(glu), SUM(x2), SUM(alt),
  SUM(ast), SUM(x3), SUM(inr), SUM(a1c), SUM(x4), SUM(rare)
FROM (
  SELECT _subject, taken, MAX(CASE WHEN test = 'CREA' THEN value END) AS crea,
    MAX(CASE WHEN test = 'UREA' THEN value END) AS urea, MAX(CASE WHEN test = 'SOD' THEN value END) AS sod,
    MAX(CASE WHEN test = 'POT' THEN value END) AS pot, MAX(CASE WHEN test = 'HGB' THEN value END) AS hgb,
    MAX(CASE WHEN test = 'WBC' THEN value END) AS wbc, MAX(CASE WHEN test = 'PLT' THEN value END) AS plt,
    MAX(CASE WHEN test = 'GLU' THEN value END) AS glu, MAX(CASE WHEN test = 'X002' THEN value END) AS x2,
    MAX(CASE WHEN test = 'ALT' THEN value END) AS alt, MAX(CASE WHEN test = 'AST' THEN value END) AS ast,
    MAX(CASE WHEN test = 'X003' THEN value END) AS x3, MAX(CASE WHEN test = 'INR' THEN value END) AS inr,
    MAX(CASE WHEN test = 'HBA1C' THEN value END) AS a1c, MAX(CASE WHEN test = 'X004' THEN value END) AS x4,
    MAX(CASE WHEN test = 'X001' THEN value END) AS rare
  FROM labs GROUP BY _subject, taken) panels;
-- E02
SELECT COUNT(*), SUM(lowest_hgb), SUM(highest_wbc), SUM(lowest_plt), SUM(highest_crea) FROM (
  SELECT _subject, CAST(taken AS DATE) AS day_taken, MIN(CASE WHEN test = 'HGB' THEN value END) AS lowest_hgb,
    MAX(CASE WHEN test = 'WBC' THEN value END) AS highest_wbc, MIN(CASE WHEN test = 'PLT' THEN value END) AS lowest_plt,
    MAX(CASE WHEN test = 'CREA' THEN value END) AS highest_crea
  FROM labs WHERE test IN ('HGB', 'WBC', 'PLT', 'CREA') GROUP BY 1, 2) days;
-- E03
SELECT COUNT(*), CORR(sod, pot), CORR(crea, urea) FROM (
  SELECT _source, sample, AVG(CASE WHEN code_std = 'SOD' THEN value_std END) AS sod,
    AVG(CASE WHEN code_std = 'POT' THEN value_std END) AS pot, AVG(CASE WHEN code_std = 'CREA' THEN value_std END) AS crea,
    AVG(CASE WHEN code_std = 'UREA' THEN value_std END) AS urea
  FROM labs_standard WHERE code_std IN ('SOD', 'POT', 'CREA', 'UREA') GROUP BY _source, sample) samples;
-- E04
SELECT has_kidney, has_liver, has_sugar, COUNT(*) FROM (
  SELECT _subject, MAX(CASE WHEN test IN ('CREA', 'P-crea') THEN 1 ELSE 0 END) AS has_kidney,
    MAX(CASE WHEN test IN ('ALT', 'P-alt') THEN 1 ELSE 0 END) AS has_liver,
    MAX(CASE WHEN test IN ('HBA1C', 'P-hba1c') THEN 1 ELSE 0 END) AS has_sugar
  FROM labs GROUP BY _subject) people GROUP BY 1, 2, 3;
-- E05
SELECT _source, _period, SUM(CASE WHEN test = 'CREA' THEN 1 ELSE 0 END), SUM(CASE WHEN test = 'HGB' THEN 1 ELSE 0 END),
  SUM(CASE WHEN test = 'GLU' THEN 1 ELSE 0 END), SUM(CASE WHEN value > ref_high THEN 1 ELSE 0 END), COUNT(*)
FROM labs GROUP BY _source, _period ORDER BY _source, _period;

-- Lists and pages.
-- E06
SELECT _source, result_id, sample, sex, born, taken, reported, test, value, value__comparator, unit, ref_low, ref_high
FROM labs ORDER BY taken, result_id, _source LIMIT 100 OFFSET 50000;
-- E07
SELECT _source, result_id, sample, sex, born, taken, reported, test, value, value__comparator, unit, ref_low, ref_high
FROM labs ORDER BY reported DESC, result_id DESC, _source LIMIT 200;
-- E08
SELECT _source, result_id, taken, test, value, unit, ref_high FROM labs WHERE value > ref_high
ORDER BY taken DESC, result_id, _source LIMIT 50 OFFSET 1000;
-- E09
SELECT _source, result_id, sex, taken, value, unit FROM labs
WHERE test = 'POT' AND taken >= '2024-06-01 00:00:00' AND taken < '2024-09-01 00:00:00';
-- E10
SELECT _source, sample, COUNT(*) AS results FROM labs GROUP BY _source, sample
ORDER BY results DESC, sample, _source LIMIT 20;
-- E11
SELECT taken, test, value, unit FROM labs WHERE _source = 'H0000' AND sample = 'S000000777' ORDER BY test;

-- Characterization, as Achilles does it.
-- E12
SELECT test, COUNT(DISTINCT _subject) AS people, COUNT(*) FROM labs GROUP BY test ORDER BY people DESC, test LIMIT 100;
-- E13
SELECT test, sex, FLOOR((YEAR(taken) - YEAR(born)) / 10) AS decade, COUNT(DISTINCT _subject) FROM labs
WHERE test IN ('CREA', 'HGB', 'GLU', 'TSH') GROUP BY 1, 2, 3;
-- E14
SELECT tests, COUNT(*) FROM (SELECT _subject, COUNT(DISTINCT test) AS tests FROM labs GROUP BY _subject) people
GROUP BY tests ORDER BY tests;
-- E15
SELECT test, unit, COUNT(value), MIN(value), MAX(value), AVG(value), STDDEV_SAMP(value), MEDIAN(value),
  PERCENTILE_CONT(value, 0.1), PERCENTILE_CONT(value, 0.9)
FROM labs WHERE value__comparator IS NULL GROUP BY test, unit HAVING COUNT(*) > 1;
-- E16
SELECT YEAR(taken) * 100 + MONTH(taken) AS month_taken, COUNT(DISTINCT _subject), COUNT(DISTINCT sample) FROM labs
GROUP BY 1 ORDER BY 1;
-- E17
SELECT FLOOR(DATEDIFF(last_taken, first_taken) / 30) AS months, COUNT(*) FROM (
  SELECT _subject, MIN(taken) AS first_taken, MAX(taken) AS last_taken FROM labs GROUP BY _subject) spans GROUP BY 1;
-- E18
SELECT test, CASE WHEN value < ref_low THEN 'below' WHEN value > ref_high THEN 'above' ELSE 'within' END AS place, COUNT(*)
FROM labs GROUP BY 1, 2;
-- E19
SELECT COUNT(*), COUNT(value), COUNT(unit), COUNT(ref_low), COUNT(DISTINCT test), COUNT(DISTINCT unit), MIN(taken),
  MAX(taken), COUNT_IF(reported < taken) FROM labs;

-- Cohorts.
-- E20
SELECT sex, COUNT(*), AVG(value) FROM (
  SELECT sex, value, ROW_NUMBER() OVER (PARTITION BY _subject ORDER BY taken, result_id) AS place FROM labs
  WHERE test = 'GLU' AND _subject IN (SELECT _subject FROM labs WHERE test = 'HBA1C' AND value >= 6.5)) firsts
WHERE place = 1 GROUP BY sex;
-- E21
WITH onset AS (SELECT _subject, MIN(taken) AS began FROM labs WHERE test = 'CRP' AND value > 10 GROUP BY _subject)
SELECT l.test, COUNT(*), COUNT(DISTINCT l._subject) FROM labs l JOIN onset o ON o._subject = l._subject
WHERE l.taken >= o.began AND l.taken < o.began + INTERVAL 30 DAY GROUP BY l.test;
-- E22
SELECT COUNT(*) FROM (
  SELECT _subject FROM labs WHERE test = 'CREA' AND value > ref_high
  INTERSECT DISTINCT SELECT _subject FROM labs WHERE test = 'POT' AND value > ref_high
  EXCEPT DISTINCT SELECT _subject FROM labs WHERE test = 'INR') chosen;
-- E23
SELECT COUNT(DISTINCT _subject) FROM (
  SELECT _subject FROM labs WHERE test = 'GLU' AND value > 140
  UNION ALL SELECT _subject FROM labs WHERE test = 'P-glu' AND value > 7.8
  UNION ALL SELECT _subject FROM labs WHERE test IN ('HBA1C', 'P-hba1c') AND value >= 6.5) events;
-- E24
SELECT COUNT(*) FROM (
  SELECT _subject FROM labs WHERE test = 'CREA' AND value > 1.2 GROUP BY _subject
  HAVING COUNT(*) >= 2 AND MAX(taken) >= MIN(taken) + INTERVAL 90 DAY) chronic;
-- E25
SELECT _source, COUNT(DISTINCT _subject) FROM labs WHERE test = 'HGB' AND value < ref_low
AND _subject NOT IN (SELECT _subject FROM labs WHERE test = 'CRP') GROUP BY _source;
-- E26
WITH people AS (SELECT DISTINCT _subject, sex, born FROM labs),
  tested AS (SELECT _subject, COUNT(*) AS times FROM labs WHERE test IN ('TSH', 'P-tsh') GROUP BY _subject)
SELECT p.sex, YEAR(p.born) DIV 10 AS decade, COUNT(*), COUNT(t.times) FROM people p
LEFT JOIN tested t ON t._subject = p._subject GROUP BY 1, 2;
-- E27
SELECT COUNT(*), SUM(eras) FROM (
  SELECT _subject, SUM(CASE WHEN before IS NULL OR taken > before + INTERVAL 30 DAY THEN 1 ELSE 0 END) AS eras FROM (
    SELECT _subject, taken, LAG(taken) OVER (PARTITION BY _subject ORDER BY taken) AS before
    FROM (SELECT DISTINCT _subject, taken FROM labs) visits) gaps
  GROUP BY _subject) people;

-- Histories, as the concepts for MIMIC have them.
-- E28
SELECT COUNT(*), COUNT_IF(10 * (value - lowest) >= 3) FROM (
  SELECT value, MIN(value) OVER (PARTITION BY _subject ORDER BY taken RANGE INTERVAL 48 HOUR PRECEDING) AS lowest
  FROM labs WHERE test = 'CREA') steps;
-- E29
SELECT test, COUNT(*), SUM(latest) FROM (
  SELECT _subject, test, ARG_MAX(value, reported) AS latest FROM labs WHERE test IN ('HGB', 'PLT', 'WBC')
  GROUP BY _subject, test) people GROUP BY test;
-- E30
SELECT COUNT(*), AVG(ast.value / alt.value) FROM labs ast
JOIN labs alt ON alt._subject = ast._subject AND alt.taken = ast.taken
WHERE ast.test = 'AST' AND alt.test = 'ALT' AND alt.value > 0;
-- E31
SELECT test, COUNT_IF(5 * ABS(value - before) > before), COUNT(before) FROM (
  SELECT test, value, LAG(value) OVER (PARTITION BY _subject, test ORDER BY taken, result_id) AS before FROM labs
  WHERE test IN ('SOD', 'POT', 'HGB', 'CREA')) steps GROUP BY test;
-- E32
SELECT COUNT(*), SUM(last_value - first_value) FROM (
  SELECT DISTINCT _subject,
    FIRST_VALUE(value) OVER (PARTITION BY _subject ORDER BY taken, result_id) AS first_value,
    FIRST_VALUE(value) OVER (PARTITION BY _subject ORDER BY taken DESC, result_id DESC) AS last_value
  FROM labs WHERE test = 'HBA1C') changes;
-- E33
SELECT COUNT(*), AVG(spread / mean) FROM (
  SELECT _subject, test, STDDEV_SAMP(value) AS spread, AVG(value) AS mean FROM labs
  WHERE test IN ('GLU', 'P-glu', 'POT', 'P-pot') GROUP BY _subject, test HAVING COUNT(*) >= 3) people;
-- E34
SELECT CASE WHEN egfr >= 90 THEN 1 WHEN egfr >= 60 THEN 2 WHEN egfr >= 30 THEN 3 ELSE 4 END AS stage, COUNT(*) FROM (
  SELECT 175 * POWER(value_std, -1.154) * POWER(YEAR(taken) - YEAR(born) + 1, -0.203)
    * CASE WHEN sex = 'F' THEN 0.742 ELSE 1 END AS egfr
  FROM labs_standard WHERE code_std = 'CREA' AND value_std > 0) rates GROUP BY 1;

-- The quality of a laboratory.
-- E35
SELECT _source, test, COUNT(*), PERCENTILE_CONT(minutes, 0.9), COUNT_IF(minutes > 60) FROM (
  SELECT _source, test, (UNIX_TIMESTAMP(reported) - UNIX_TIMESTAMP(taken)) DIV 60 AS minutes FROM labs
  WHERE taken >= '2024-10-01 00:00:00') delays GROUP BY _source, test;
-- E36
SELECT _source, COUNT(*), COUNT_IF(ABS((value - mean) / spread) > 1.5) FROM (
  SELECT _source, value, AVG(value) OVER (PARTITION BY _source, test) AS mean,
    STDDEV_SAMP(value) OVER (PARTITION BY _source, test) AS spread
  FROM labs WHERE test IN ('SOD', 'P-sod')) scores GROUP BY _source;
-- E37
SELECT day_taken, AVG(mean) OVER (ORDER BY day_taken ROWS 6 PRECEDING) FROM (
  SELECT CAST(taken AS DATE) AS day_taken, AVG(value) AS mean FROM labs
  WHERE test = 'SOD' AND _source = 'H0000' AND value BETWEEN 130 AND 150 GROUP BY 1) days ORDER BY day_taken;
-- E38
SELECT COUNT(*), SUM(results) FROM (
  SELECT _subject, test, CAST(taken AS DATE) AS day_taken, COUNT(*) AS results FROM labs GROUP BY 1, 2, 3
  HAVING COUNT(*) > 1) repeats;
-- E39
SELECT COUNT(*) FROM (SELECT _source, result_id FROM labs GROUP BY _source, result_id HAVING COUNT(*) > 1) doubles;
-- E40
SELECT test, AVG(value / ref_high), MAX(value / ref_high) FROM labs
WHERE ref_high > 0 AND value__comparator IS NULL GROUP BY test;
-- E41
SELECT a.test AS one, b.test AS other, COUNT(*) FROM labs a
JOIN labs b ON b._source = a._source AND b.sample = a.sample AND b.test > a.test
WHERE a.taken >= '2024-12-01 00:00:00' AND b.taken >= '2024-12-01 00:00:00' AND a.test NOT LIKE '%0%'
  AND b.test IN ('TSH', 'INR', 'HBA1C')
GROUP BY 1, 2;

-- What BI tools send.
-- E42
SELECT DISTINCT unit FROM labs ORDER BY unit LIMIT 1000;
-- E43
SELECT test, COUNT(*) FROM labs WHERE LOWER(test) LIKE '%cre%' GROUP BY test ORDER BY test;
-- E44
SELECT CAST(DATE_TRUNC('week', taken) AS DATE) AS week_taken, _source, COUNT(*) FROM labs
WHERE taken >= '2024-07-01 00:00:00' AND taken < '2025-01-01 00:00:00' GROUP BY 1, 2 ORDER BY 1, 2;
-- E45
SELECT COUNT(*), AVG(value) FROM labs WHERE test = 'GLU' AND taken >= '2024-03-05 00:00:00' AND taken < '2024-03-06 00:00:00';
-- E46
SELECT COUNT(*), MIN(value_std), MAX(value_std) FROM labs_standard
WHERE code_std = 'HGB' AND taken >= '2024-03-05 00:00:00' AND taken < '2024-03-06 00:00:00';
-- E47
SELECT l._period, l.test, COUNT(*) FROM labs l
JOIN (SELECT test, COUNT(*) AS results FROM labs GROUP BY test ORDER BY results DESC, test LIMIT 10) common
  ON common.test = l.test
GROUP BY 1, 2;
-- E48
SELECT _source, sex, COUNT(*), SUM(COUNT(*)) OVER (PARTITION BY _source) FROM labs WHERE value > ref_high
GROUP BY _source, sex;
-- E49
SELECT HOUR(taken) AS hour_taken, DAYOFMONTH(taken) AS day_taken, COUNT(*) FROM labs GROUP BY 1, 2;
-- E50
SELECT FLOOR(value_std / 5) * 5 AS bin, sex, COUNT(*) FROM labs_standard
WHERE code_std = 'ALT' AND TIMESTAMPDIFF(YEAR, born, taken) BETWEEN 18 AND 65 GROUP BY 1, 2 ORDER BY 1, 2;

-- Severity scores and first days, as in MIMIC.
-- F01
WITH arrival AS (SELECT _subject, MIN(taken) AS began FROM labs GROUP BY _subject)
SELECT COUNT(*), AVG(crea), AVG(plt), AVG(wbc) FROM (
  SELECT l._subject, MAX(CASE WHEN l.test = 'CREA' THEN l.value END) AS crea,
    MIN(CASE WHEN l.test = 'PLT' THEN l.value END) AS plt, MAX(CASE WHEN l.test = 'WBC' THEN l.value END) AS wbc
  FROM labs l JOIN arrival a ON a._subject = l._subject AND l.taken < a.began + INTERVAL 1 DAY
  WHERE l.test IN ('CREA', 'PLT', 'WBC') GROUP BY l._subject) first_days;
-- F02
SELECT points, COUNT(*) FROM (
  SELECT _subject, CAST(taken AS DATE) AS day_taken,
    MAX(CASE WHEN test = 'PLT' AND value < 150 THEN 1 ELSE 0 END) + MAX(CASE WHEN test = 'CREA' AND value >= 1.2 THEN 1 ELSE 0 END)
      + MAX(CASE WHEN test = 'INR' AND value > 1.2 THEN 1 ELSE 0 END) + MAX(CASE WHEN test = 'WBC' AND value > 10 THEN 1 ELSE 0 END)
      + MAX(CASE WHEN test = 'UREA' AND value > 43 THEN 1 ELSE 0 END) AS points
  FROM labs GROUP BY 1, 2) days GROUP BY points;
-- F03
SELECT COUNT(*), COUNT_IF(2 * l.value >= 3 * b.baseline) FROM labs l
JOIN (SELECT _subject, MIN(value) AS baseline FROM labs WHERE test = 'CREA' GROUP BY _subject) b ON b._subject = l._subject
WHERE l.test = 'CREA';
-- F04
SELECT COUNT(*), SUM(lowest) FROM (
  SELECT a._source, a.result_id, MIN(b.value) AS lowest FROM labs a
  JOIN labs b ON b._subject = a._subject AND b.taken < a.taken AND b.taken >= a.taken - INTERVAL 7 DAY
  WHERE a.test = 'CREA' AND b.test = 'CREA' GROUP BY a._source, a.result_id) weeks;
-- F05
SELECT COUNT(*), AVG(2 * sod + glu / 18 + urea / 6) FROM (
  SELECT _source, sample, MAX(CASE WHEN test = 'SOD' THEN value END) AS sod, MAX(CASE WHEN test = 'GLU' THEN value END) AS glu,
    MAX(CASE WHEN test = 'UREA' THEN value END) AS urea
  FROM labs WHERE test IN ('SOD', 'GLU', 'UREA') GROUP BY _source, sample) samples
WHERE sod IS NOT NULL AND glu IS NOT NULL AND urea IS NOT NULL;
-- F06
SELECT FLOOR(hours / 24) AS days, COUNT(*) FROM (
  SELECT (UNIX_TIMESTAMP(following) - UNIX_TIMESTAMP(taken)) DIV 3600 AS hours FROM (
    SELECT taken, MIN(taken) OVER (PARTITION BY _subject ORDER BY taken ROWS BETWEEN 1 FOLLOWING AND 1 FOLLOWING) AS following,
      COUNT(*) OVER (PARTITION BY _subject ORDER BY taken ROWS BETWEEN 1 FOLLOWING AND 1 FOLLOWING) AS later
    FROM labs WHERE test IN ('HGB', 'P-hgb')) pairs WHERE later = 1) gaps
WHERE hours < 720 GROUP BY 1;
-- F07
SELECT COUNT(*), SUM(drop_from_peak) FROM (
  SELECT MAX(value) OVER (PARTITION BY _subject ORDER BY taken, result_id ROWS UNBOUNDED PRECEDING) - value AS drop_from_peak
  FROM labs WHERE test = 'HGB') steps WHERE drop_from_peak >= 2;
-- F08
SELECT test, COUNT(*), SUM(value) FROM (
  SELECT test, value, ROW_NUMBER() OVER (PARTITION BY _subject, test ORDER BY taken DESC, result_id DESC) AS place
  FROM labs WHERE value__comparator IS NULL) latest WHERE place = 1 GROUP BY test;
-- F09
SELECT COUNT(*), SUM(results) FROM (
  SELECT _subject, run, COUNT(*) AS results FROM (
    SELECT _subject, is_high, ROW_NUMBER() OVER (PARTITION BY _subject ORDER BY taken, result_id)
      - ROW_NUMBER() OVER (PARTITION BY _subject, is_high ORDER BY taken, result_id) AS run
    FROM (SELECT _subject, taken, result_id, CASE WHEN value > 120 THEN 1 ELSE 0 END AS is_high FROM labs WHERE test = 'GLU') flags) runs
  WHERE is_high = 1 GROUP BY _subject, run HAVING COUNT(*) >= 3) streaks;
-- F10
SELECT sex, COUNT(*), AVG(slope) FROM (
  SELECT _subject, sex, REGR_SLOPE(y, x) AS slope FROM (
    SELECT _subject, sex, CAST(value AS DOUBLE) AS y, CAST(DAYOFYEAR(taken) AS DOUBLE) AS x FROM labs WHERE test = 'UREA') points
  GROUP BY _subject, sex HAVING MAX(x) > MIN(x) + 30) trends GROUP BY sex;

-- Cohorts and their attrition, as in ATLAS.
-- F11
WITH entry AS (SELECT _subject, MIN(taken) AS began FROM labs WHERE test = 'HBA1C' AND value >= 6 GROUP BY _subject)
SELECT COUNT(*), COUNT(k._subject), COUNT(h._subject) FROM entry e
LEFT JOIN (SELECT DISTINCT _subject FROM labs WHERE test = 'CREA' AND value > ref_high) k ON k._subject = e._subject
LEFT JOIN (SELECT DISTINCT _subject FROM labs WHERE test = 'ALT' AND value > ref_high) h ON h._subject = e._subject;
-- F12
SELECT test, COUNT(DISTINCT _subject) FROM labs
WHERE _subject IN (SELECT _subject FROM labs WHERE test = 'TSH' AND value > ref_high) GROUP BY test;
-- F13
SELECT first_period, _period, COUNT(DISTINCT l._subject) FROM labs l
JOIN (SELECT _subject, MIN(_period) AS first_period FROM labs GROUP BY _subject) f ON f._subject = l._subject GROUP BY 1, 2;
-- F14
SELECT FLOOR(TIMESTAMPDIFF(YEAR, born, began) / 5) AS age_group, sex, COUNT(*) FROM (
  SELECT _subject, sex, born, MIN(taken) AS began FROM labs WHERE test IN ('INR', 'P-inr') GROUP BY _subject, sex, born) people
GROUP BY 1, 2;
-- F15
SELECT COUNT(*) FROM (
  SELECT _subject FROM labs WHERE test IN ('ALT', 'AST', 'INR', 'PLT') AND value > ref_high GROUP BY _subject
  HAVING COUNT(DISTINCT test) >= 3) people;
-- F16
SELECT MONTH(began) AS month_began, COUNT(*) FROM (
  SELECT _subject, MIN(taken) AS began FROM labs_standard WHERE code_std = 'POT' AND value_std > 5.1 GROUP BY _subject) onsets
GROUP BY 1;
-- F17
SELECT COUNT(*), COUNT(f.first_after) FROM (SELECT _subject, MIN(taken) AS began FROM labs WHERE test = 'INR' GROUP BY _subject) e
LEFT JOIN (
  SELECT l._subject AS _subject, MIN(l.taken) AS first_after FROM labs l
  JOIN (SELECT _subject, MIN(taken) AS began FROM labs WHERE test = 'INR' GROUP BY _subject) i ON i._subject = l._subject
  WHERE l.test = 'HGB' AND l.value < l.ref_low AND l.taken > i.began GROUP BY l._subject) f ON f._subject = e._subject;
-- F18
SELECT results, COUNT(*) FROM (SELECT _subject, COUNT(*) AS results FROM labs GROUP BY _subject) people GROUP BY results
ORDER BY results DESC LIMIT 30;
-- F19
SELECT _source, sex, COUNT(DISTINCT _subject), COUNT(DISTINCT CASE WHEN value > ref_high THEN _subject END) FROM labs
WHERE taken >= '2024-04-01 00:00:00' GROUP BY _source, sex;
-- F20
SELECT COUNT(*) FROM (SELECT DISTINCT _subject, test FROM labs WHERE value < ref_low) findings;

-- Data quality, as in OHDSI's dashboard.
-- F21
SELECT _source, COUNT_IF(value IS NULL), COUNT_IF(unit IS NULL), COUNT_IF(taken < born), COUNT_IF(value < 0),
  COUNT_IF(ref_low > ref_high), COUNT(*) FROM labs GROUP BY _source;
-- F22
SELECT test, COUNT(DISTINCT unit) AS units, COUNT(DISTINCT ref_high) AS limits FROM labs GROUP BY test;
-- F23
SELECT COUNT(*) FROM (SELECT _subject FROM labs GROUP BY _subject HAVING COUNT(DISTINCT born) > 1 OR COUNT(DISTINCT sex) > 1) people;
-- F24
SELECT COUNT(*), SUM(copies) FROM (
  SELECT _source, sample, test, COUNT(*) AS copies FROM labs WHERE _period >= '2024-07' GROUP BY _source, sample, test) results;
-- F25
SELECT _source, CAST(taken AS DATE) AS day_taken, COUNT(DISTINCT sample) FROM labs GROUP BY 1, 2;
-- F26
SELECT test, CAST(FLOOR(value * 10) AS BIGINT) % 10 AS digit, COUNT(*) FROM labs WHERE test IN ('POT', 'HGB', 'WBC') GROUP BY 1, 2;
-- F27
SELECT test, unit, COUNT(*) AS results FROM labs_standard WHERE code_std IS NULL GROUP BY test, unit ORDER BY results DESC, test;
-- F28
SELECT SUBSTRING(sample, 1, 5) AS series, LENGTH(result_id) AS size, COUNT(*) FROM labs GROUP BY 1, 2;
-- F29
SELECT l._source, COUNT(*) FROM labs l
JOIN (SELECT test, AVG(value) AS mean, STDDEV_SAMP(value) AS spread FROM labs WHERE value__comparator IS NULL GROUP BY test) s
  ON s.test = l.test
WHERE l.value__comparator IS NULL AND CAST(l.value AS DOUBLE) > s.mean + 2 * s.spread GROUP BY l._source;
-- F30
SELECT _source, MAX(reported), MAX(taken), MIN(taken) FROM labs GROUP BY _source;

-- Reference intervals and the work of a laboratory.
-- F31
SELECT sex, FLOOR((YEAR(taken) - YEAR(born)) / 20) AS ages, COUNT(*), PERCENTILE_CONT(value, 0.025), PERCENTILE_CONT(value, 0.975)
FROM labs WHERE test = 'HGB' GROUP BY 1, 2;
-- F32
SELECT EXP(AVG(LN(value_std))), STDDEV_SAMP(LN(value_std)), COUNT(*) FROM labs_standard WHERE code_std = 'ALT' AND value_std > 0;
-- F33
SELECT _source, CAST(DATE_TRUNC('week', taken) AS DATE) AS week_taken, MEDIAN(value_std) FROM labs_standard
WHERE code_std = 'UREA' GROUP BY 1, 2;
-- F34
SELECT tests, COUNT(*) FROM (SELECT _source, sample, COUNT(*) AS tests FROM labs GROUP BY _source, sample) samples GROUP BY tests;
-- F35
SELECT _source, HOUR(taken) AS hour_taken, MEDIAN(minutes) FROM (
  SELECT _source, sample, taken, (MAX(UNIX_TIMESTAMP(reported)) - UNIX_TIMESTAMP(taken)) DIV 60 AS minutes FROM labs
  WHERE _period = '2024-11' GROUP BY _source, sample, taken) samples GROUP BY 1, 2;
-- F36
SELECT test, results, SUM(results) OVER (ORDER BY results DESC, test) FROM (
  SELECT test, COUNT(*) AS results FROM labs WHERE _source = 'H0002' GROUP BY test) volumes;
-- F37
SELECT quarter_of, COUNT(*), MIN(value), MAX(value) FROM (
  SELECT value, NTILE(4) OVER (ORDER BY value, result_id, _source ROWS BETWEEN UNBOUNDED PRECEDING AND UNBOUNDED FOLLOWING) AS quarter_of
  FROM labs WHERE test = 'WBC') ranked GROUP BY quarter_of;
-- F38
SELECT test, _source, taken, value FROM labs WHERE test IN ('POT', 'SOD', 'GLU', 'INR')
QUALIFY ROW_NUMBER() OVER (PARTITION BY test, _source ORDER BY value DESC, taken, result_id) <= 5;
-- F39
SELECT COUNT(*), CORR(a.value_std, b.value_std) FROM labs_standard a
JOIN labs_standard b ON b._source = a._source AND b.sample = a.sample WHERE a.code_std = 'GLU' AND b.code_std = 'HBA1C';
-- F40
SELECT code_std, _source, COUNT(*), AVG(value_std), STDDEV_SAMP(value_std) FROM labs_standard
WHERE code_std IS NOT NULL AND value__comparator IS NULL GROUP BY code_std, _source HAVING COUNT(*) > 1;

-- What BI tools send.
-- F41
SELECT COUNT(*) FROM (SELECT _source, sex, taken, test, value FROM labs WHERE sex = 'F' AND test <> 'CREA') AS wrapped;
-- F42
SELECT MIN(taken), MAX(taken) FROM labs WHERE test = 'X120';
-- F43
SELECT DATE_FORMAT(taken, '%Y-%m-%d') AS day_taken, sex, COUNT(*) FROM labs WHERE test IN ('CRP', 'P-crp') GROUP BY 1, 2 ORDER BY 1, 2;
-- F44
SELECT CONCAT(test, ' (', unit, ')') AS label, COUNT(*) AS results FROM labs GROUP BY 1 ORDER BY results DESC, label LIMIT 25;
-- F45
SELECT _source, _period, COUNT(*) FROM labs WHERE value > ref_high GROUP BY ROLLUP (_source, _period) HAVING _period <> '';
-- F46
SELECT _source, result_id, taken, test, value, unit FROM labs
WHERE reported >= '2024-12-20 00:00:00' AND (5 * value > 6 * ref_high OR 5 * value < 4 * ref_low) AND value__comparator IS NULL;
-- F47
SELECT _source, result_id, sample, sex, born, taken, reported, test, value, unit FROM labs WHERE _period = '2024-05' AND _source = 'H0001';
-- F48
SELECT _source, result_id, taken, test, value FROM labs WHERE test = 'CREA' ORDER BY value DESC, result_id, _source LIMIT 25 OFFSET 5000;
-- F49
SELECT test, COUNT_IF(_period = '2024-12') AS now_count, COUNT_IF(_period = '2024-11') AS before_count,
  COUNT_IF(_period <= '2024-06') AS first_half FROM labs GROUP BY test;
-- F50
SELECT sex, COUNT(*) FROM labs WHERE result_id LIKE '%777' GROUP BY sex;
