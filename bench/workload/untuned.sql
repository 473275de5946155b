-- Ordinary queries over hospital visits.
-- U01
SELECT COUNT(*), SUM(cost) FROM visits WHERE age >= 65 AND NOT insured;
-- U02
SELECT ward, COUNT(*), AVG(cost), MAX(nights) FROM visits GROUP BY ward;
-- U03
SELECT diagnosis, SUM(cost) AS s FROM visits GROUP BY diagnosis ORDER BY s DESC, diagnosis LIMIT 20;
-- U04
SELECT YEAR(admitted) AS y, MONTH(admitted) AS m, COUNT(*), SUM(cost) FROM visits GROUP BY y, m;
-- U05
SELECT ward, SUM(CASE WHEN insured THEN cost * 0.8 ELSE cost END) FROM visits GROUP BY ward;
-- U06
SELECT clinic, SUM(cost * nights), SUM(risk * age) FROM visits GROUP BY clinic;
-- U07
SELECT COUNT(DISTINCT patient) FROM visits;
-- U08
SELECT ward, COUNT(DISTINCT patient) FROM visits GROUP BY ward;
-- U09
SELECT patient, SUM(cost) AS s FROM visits GROUP BY patient ORDER BY s DESC, patient LIMIT 10;
-- U10
SELECT clinic, COUNT(*) FROM visits WHERE note LIKE '%acute pain%' GROUP BY clinic;
-- U11
SELECT note, COUNT(*) AS n FROM visits WHERE note IS NOT NULL GROUP BY note ORDER BY n DESC, note LIMIT 10;
-- U12
SELECT ward, MEDIAN(risk), STDDEV_SAMP(risk) FROM visits GROUP BY ward;
-- U13
SELECT id, patient, cost, note FROM visits WHERE nights > 3 ORDER BY risk DESC, id LIMIT 100;
-- U14
SELECT clinic, diagnosis, insured, COUNT(*) AS n FROM visits GROUP BY clinic, diagnosis, insured ORDER BY n DESC, clinic, diagnosis, insured LIMIT 20;
-- U15
SELECT COUNT(*), SUM(cost) FROM (SELECT cost, ROW_NUMBER() OVER (PARTITION BY patient ORDER BY admitted DESC, id) AS n FROM visits) q WHERE n = 1;
