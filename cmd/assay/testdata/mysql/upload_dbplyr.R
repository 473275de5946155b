suppressMessages({ library(DBI); library(dplyr) })
env <- Sys.getenv
connect <- function(database) {
  dbConnect(RMariaDB::MariaDB(), host = "127.0.0.1", port = as.integer(env("DB_PORT")), dbname = database,
            user = env("DB_USER"), password = env("MYSQL_PWD"), ssl.ca = env("DB_CA"), bigint = "numeric")
}
say <- function(what, ...) writeLines(paste(what, paste(format(c(...), scientific = FALSE, trim = TRUE), collapse = " ")))
codes <- tibble(id = seq(0L, 29997L, by = 3L), label = paste("code", id, "of Müller's list"))

db <- connect("assay")
labs <- tbl(db, "labs") |> select(id, amount)
joined <- labs |> inner_join(copy_to(db, codes, indexes = list("id")), by = "id") |> compute()
all <- collect(joined)
say("joined:", nrow(all), sum(all$id))
stopifnot(nrow(collect(semi_join(labs, head(codes, 5), by = "id", copy = TRUE))) == 5)
dbWriteTable(db, "few", head(codes, 7), temporary = TRUE)
stopifnot(dbAppendTable(db, "few", head(codes, 2)) == 2, nrow(dbReadTable(db, "few")) == 9)
sample <- joined |> slice_sample(n = 100) |> collect()
say("sampled:", if (nrow(semi_join(sample, codes, by = c("id", "label"))) == 100 && max(sample$id) > 300) "ok")
dbDisconnect(db)

# RMariaDB inserts row by row, which is cheap only in a temporary table. So a long list takes that way.
study <- connect("study")
stored <- copy_to(study, codes) |> compute(name = "listed", temporary = FALSE) |> collect()
say("stored:", nrow(stored), sum(stored$id))
replaced <- copy_to(study, head(codes, 3), "listed", temporary = FALSE, overwrite = TRUE)
say("replaced:", nrow(collect(replaced)))
dbDisconnect(study)
