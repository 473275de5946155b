-- Queries over LabBench's table that show what an optimization earns, where the hunt does not.
-- Time each as it is, and after SET STATEMENT assay_disable = '<name>' FOR.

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

-- parallel_build, unused_columns
SELECT COUNT(*) FROM labs a JOIN labs b USING (patient_id, collected_at) WHERE a.age < 20 AND b.age < 15;

-- short_statistics
SELECT MAX(s) FROM (SELECT STDDEV_SAMP(value) AS s FROM labs GROUP BY patient_id) q;

-- window_join
SELECT MAX(d) FROM (SELECT value - MIN(value) OVER (PARTITION BY sex) AS d FROM labs) q;

-- cheap_tests
SELECT COUNT(*) FROM labs WHERE CONCAT(patient_id, '/', comment) IS NOT NULL;

-- size_bands
SELECT sex, SUM(EXP(CAST(age AS DOUBLE) * 3 - ref_low / 1000)) FROM labs GROUP BY sex;
