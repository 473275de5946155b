-- After db-benchmark (H2O.ai, DuckDB Labs), which stores all joined columns in a table. Here the measures are summed
-- instead; their product needs every pair of rows.
-- J01
SELECT COUNT(*), SUM(x.v1), SUM(x.v1 * r.v2), MAX(r.id4) FROM x JOIN small r ON r.id1 = x.id1;
-- J02
SELECT COUNT(*), SUM(x.v1), SUM(x.v1 * r.v2), MAX(r.id4) FROM x JOIN medium r ON r.id2 = x.id2;
-- J03
SELECT COUNT(*), SUM(x.v1), SUM(x.v1 * r.v2), MAX(r.id4) FROM x LEFT JOIN medium r ON r.id2 = x.id2;
-- J04
SELECT COUNT(*), SUM(x.v1), SUM(x.v1 * r.v2), MAX(r.id4) FROM x JOIN medium r ON r.id5 = x.id5;
-- J05
SELECT COUNT(*), SUM(x.v1), SUM(x.v1 * r.v2), MAX(r.id4) FROM x JOIN big r ON r.id3 = x.id3;
