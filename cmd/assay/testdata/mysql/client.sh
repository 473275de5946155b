#!/usr/bin/env bash
# Runs one outside client against the node at DB_PORT, or exits with 77 if it is not installed. A driver prints the
# schema, the result of COUNT and the rows of labs, with --- between them.
set -euo pipefail
export LC_ALL=C.UTF-8 TZ=UTC
export COUNT='SELECT COUNT(*) FROM labs WHERE id < ? AND note = ?' NOTE='Müller 🧪'

# `make clients` sets these two to conda environments.
tools=${ASSAY_MYSQL_TOOLS:-/nonexistent} superset=${ASSAY_SUPERSET:-/nonexistent}
server=(--no-defaults -h 127.0.0.1 -P "$DB_PORT" -u "$DB_USER" --default-character-set=utf8mb4)
if $DB_TLS; then export SSL_MODE=REQUIRED; else export SSL_MODE=DISABLED; fi
if $DB_TLS; then mariadb_tls=(--ssl --skip-ssl-verify-server-cert); else mariadb_tls=(--skip-ssl); fi
PATH=$PATH:/usr/sbin

need() {
	for program; do [ -e "$program" ] || command -v "$program" > /dev/null || exit 77; done
}

statements() {
	printf '%s;\n' "SELECT '---'" "PREPARE s FROM '$COUNT'" "SET @id = 100, @note = '$NOTE'" \
		'EXECUTE s USING @id, @note' "SELECT '---'" 'SELECT * FROM labs'
}

shell() {
	{ echo 'SHOW TABLES; SHOW COLUMNS FROM labs;'; statements; } | "$@" --batch --skip-column-names --quick assay
}

dump() {
	mariadb-dump "${server[@]}" "${mariadb_tls[@]}" assay labs > "$WORK/labs.sql"

	cd "$WORK"
	mkdir -p data/restored
	mariadbd --no-defaults --datadir="$WORK/data" --socket=socket --user="$(id -un)" --skip-networking \
		--skip-grant-tables --innodb-log-file-size=8M --character-set-server=utf8mb4 >&2 &
	trap 'kill $!; wait' EXIT
	local target=(mariadb --no-defaults --socket=data/socket --default-character-set=utf8mb4 -BN restored)
	until "${target[@]}" -e 'DO 1' 2> /dev/null; do kill -0 $!; sleep 0.1; done

	"${target[@]}" < labs.sql
	"${target[@]}" -e 'SELECT * FROM labs'
}

case $1 in
mariadb)
	need mariadb
	shell mariadb "${server[@]}" "${mariadb_tls[@]}" ;;
mysql)
	need "$tools/bin/mysql"
	shell "$tools/bin/mysql" "${server[@]}" --ssl-mode=$SSL_MODE ;;
mysql2)
	need node node_modules/mysql2
	node mysql2.mjs ;;
jdbc)
	need javac /usr/share/java/mariadb-java-client.jar
	java -cp /usr/share/java/mariadb-java-client.jar Jdbc.java ;;
odbc) # isql prepares every statement, and prints nothing for NULL or a fraction of zero
	need "$tools/bin/isql"
	source="Driver=$tools/lib/libmyodbc9a.so;Server=127.0.0.1;Port=$DB_PORT;Database=assay;CHARSET=utf8mb4"
	{ printf 'help\nhelp labs\n'; statements; } |
		"$tools/bin/isql" -k "$source;UID=$DB_USER;PWD=$MYSQL_PWD;SSLMODE=$SSL_MODE" -b -v -x0x09 |
		sed '/^$/d; s/\t$/\tNULL/; s/\(:[0-9][0-9]\)\t/\1.000000\t/' ;;
pandas) # mysql_native_password is a plugin that comes with the mysql client
	need "$superset/bin/python"
	LIBMYSQL_PLUGIN_DIR=$tools/lib/plugin "$superset/bin/python" read_frame.py ;;
dbplyr)
	need "$tools/bin/Rscript"
	"$tools/bin/Rscript" dbplyr.R ;;
dump)
	need mariadb mariadb-dump mariadbd
	dump ;;
superset)
	need "$superset/bin/superset"
	PATH=$superset/bin:$PATH python drive_superset.py ;;
esac
