-- Typical portal queries, mostly for one hospital and one month.
-- tests_of_month 45
SELECT test_code, COUNT(*), AVG(value), MIN(value), MAX(value) FROM labs
WHERE hospital_id = :hospital AND collected_at >= :month AND collected_at < :next GROUP BY test_code ORDER BY 2 DESC, 1 LIMIT 25;
-- flags_by_day 25
SELECT DATE(collected_at) AS d, abnormal_flag, COUNT(*) FROM labs
WHERE hospital_id = :hospital AND collected_at >= :month AND collected_at < :next GROUP BY d, abnormal_flag ORDER BY d, abnormal_flag;
-- critical_of_month 15
SELECT patient_id, test_name, collected_at, value, unit FROM labs
WHERE hospital_id = :hospital AND collected_at >= :month AND collected_at < :next AND abnormal_flag IN ('HH', 'LL')
ORDER BY collected_at, patient_id, test_name, value LIMIT 100;
-- all_hospitals_of_month 10
SELECT hospital_id, COUNT(*), AVG(value) FROM labs WHERE collected_at >= :month AND collected_at < :next GROUP BY hospital_id ORDER BY 2 DESC, 1 LIMIT 50;
-- rows_in_all 5
SELECT COUNT(*) FROM labs;
