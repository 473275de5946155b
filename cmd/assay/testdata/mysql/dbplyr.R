suppressMessages({ library(DBI); library(dplyr) })
env <- Sys.getenv
db <- dbConnect(RMariaDB::MariaDB(), host = "127.0.0.1", port = as.integer(env("DB_PORT")), dbname = "assay",
                user = env("DB_USER"), password = env("MYSQL_PWD"), ssl.ca = if (env("DB_TLS") == "true") env("DB_CA"))

writeLines(dbListTables(db))
writeLines(with(dbGetQuery(db, "SHOW COLUMNS FROM labs"), paste(Field, Type)))
count <- dbGetQuery(db, paste(env("COUNT"), "LIMIT ?"), params = list(100L, env("NOTE"), 1L))
writeLines(c("---", as.character(count[[1]]), "---"))

# R has no unsigned 64-bit integers.
labs <- tbl(db, "labs") |> filter(id < !!as.integer(env("ROWS"))) |> mutate(big = as.character(big)) |> collect()
writeLines(with(labs, paste(as.character(id), big, sprintf("%.4f", amount), format(taken, "%Y-%m-%d %H:%M:%OS6"),
                            format(born), coalesce(note, "NULL"), sep = "\t")))
dbDisconnect(db)
