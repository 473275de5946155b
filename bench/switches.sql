-- Queries over LabBench's table that show what an optimization earns, where the hunt does not.
-- BenchmarkSwitches times each as it is, and with its name in assay_disable.

-- clustering
SELECT sex, COUNT(*), MIN(value), MAX(value), AVG(value), STDDEV_SAMP(value), AVG(age), MAX(age)
FROM labs WHERE value > ref_low GROUP BY sex;

-- common_expressions
SELECT test_code, AVG(DATEDIFF(resulted_at, collected_at)), SUM(DATEDIFF(resulted_at, collected_at) > 1),
  SUM(DATEDIFF(resulted_at, collected_at) > 2)
FROM labs GROUP BY test_code;

-- empty_sides
SELECT COUNT(*) FROM (SELECT patient_id FROM labs WHERE status = 'final'
  INTERSECT SELECT patient_id FROM labs WHERE value < ref_low AND value > ref_high) q;

-- late_columns
SELECT * FROM labs WHERE TIMESTAMPDIFF(SECOND, collected_at, resulted_at) = 4000 AND age = 50;

-- unused_columns
SELECT COUNT(*) FROM labs a JOIN labs b USING (patient_id, collected_at) WHERE a.age < 20 AND b.age < 15;

-- short_statistics
SELECT MAX(s) FROM (SELECT STDDEV_SAMP(value) AS s FROM labs GROUP BY patient_id) q;

-- window_join
SELECT MAX(d) FROM (SELECT value - MIN(value) OVER (PARTITION BY sex) AS d FROM labs) q;

-- cheap_tests
SELECT COUNT(*) FROM labs WHERE CONCAT(patient_id, '/', comment) IS NOT NULL;

-- size_bands
SELECT sex, SUM(EXP(CAST(age AS DOUBLE) * 3 - ref_low / 1000)) FROM labs GROUP BY sex;

-- pruning
SELECT abnormal_flag, COUNT(*) FROM labs GROUP BY abnormal_flag;

-- page_cache
SELECT COUNT(DISTINCT patient_id) FROM labs;

-- metadata
SELECT COUNT(*), AVG(value), MIN(value), MAX(value) FROM labs;

-- filter_order
SELECT COUNT(*) FROM labs WHERE (value < ref_low OR value > ref_high) AND abnormal_flag IS NOT NULL AND age = 50;

-- runs
SELECT test_code, STDDEV_SAMP(value), VAR_POP(value), COUNT(comment) FROM labs GROUP BY test_code;

-- rare_groups
SELECT collected_at, COUNT(*) AS n, MIN(value), MAX(value), COUNT(DISTINCT test_code)
FROM labs GROUP BY collected_at ORDER BY n DESC, collected_at LIMIT 10;
