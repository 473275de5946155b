#!/usr/bin/env bash
# Installs the drivers that client.sh runs, and says what it cannot install. Usage: install.sh DIRECTORY
set -u
tools=$1
export DEBIAN_FRONTEND=noninteractive
apt=(apt-get -qq -y --no-install-recommends -o DPkg::Lock::Timeout=120)

from_conda() {
	[ -e "$tools/conda/.installed" ] || {
		micromamba create -q -y -p "$tools/conda" --no-pyc --override-channels -c conda-forge \
			mysql-client=9.6 mysql-connector-odbc=9.6 unixodbc r-rmariadb=1.3 r-dbplyr=2 \
			pandas=3 sqlalchemy=2.0 mysqlclient=2.2 pyodbc=5 &&
			touch "$tools/conda/.installed"
	}
}

from_debian() {
	local packages=(mariadb-client libmariadb-java)
	command -v javac || packages+=(default-jdk-headless)
	dpkg -s "${packages[@]}" 2>&1 || { "${apt[@]}" update && "${apt[@]}" install "${packages[@]}"; }
}

# The server is only unpacked. On the PATH it would turn on the slow comparisons in bench/conformance.
mariadb_server() {
	{ [ -d mariadb ] || { "${apt[@]}" download mariadb-server-core && dpkg -x mariadb-server-core*.deb mariadb; }; } &&
		{ mariadb/usr/sbin/mariadbd --version 2>&1 ||
			"${apt[@]}" satisfy "$(dpkg -f mariadb-server-core*.deb Depends)"; }
}

mkdir -p "$tools" && cd "$tools" || exit
from_conda || echo "micromamba failed or is not here: tests with mysql, ODBC, pandas and dbplyr will skip"
from_debian > /dev/null || echo "apt-get failed or needs root: tests with mariadb and JDBC will skip"
mariadb_server > /dev/null || {
	rm -rf mariadb mariadb-server-core*.deb
	echo "apt-get failed or needs root: restoring a dump into MariaDB will skip"
}
