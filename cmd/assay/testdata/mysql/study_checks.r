
# This follows the manual's steps, in the same session.
stopifnot(nrow(counts) == 3, all(counts$patients == 10), nrow(first) == 20, median(first$value) == 94.5)
stopifnot(format(first$taken[1], "%H:%M") == "06:16", query("SELECT DISTINCT HOUR(taken) AS hour FROM labs")$hour == 6)
stopifnot(grepl("masked-column", tryCatch(query("SELECT patient FROM labs WHERE patient LIKE 'P%'"), warning = conditionMessage)))
refusal <- tryCatch(query("SELECT AVG(value) FROM labs WHERE test = 'GLU'"), error = conditionMessage)
stopifnot(grepl("mixed-units", refusal))

stopifnot(nrow(patients) == 3, all(patients$patients == 10))
stopifnot(format(min(pull(glucose, taken)), "%H:%M", tz = "UTC") == "05:16")

mixed <- glucose |> summarise(mean = mean(value, na.rm = TRUE))
refusal <- tryCatch(collect(mixed), error = conditionMessage)
stopifnot(grepl("assay_accept", refusal), grepl("mixed-units", refusal))
DBI::dbExecute(con, "SET assay_accept = 'mixed-units, limits-as-values'")
stopifnot(nrow(collect(mixed)) == 1, "mixed-units" %in% DBI::dbGetQuery(con, "SHOW RECENT WARNINGS")$Code)
