#!/bin/sh
# Prints the path of a Chromium, or nothing. With --install, root gets Debian's headless build if there is none.
find_browser() {
	command -v chromium-headless-shell || command -v chromium || command -v chromium-browser || command -v google-chrome
}

find_browser && exit
[ "$1" = --install ] && [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null || exit 0

export DEBIAN_FRONTEND=noninteractive
apt="apt-get -qq -o DPkg::Lock::Timeout=120 -o Dpkg::Options::=--force-unsafe-io"
install="$apt install -y --no-install-recommends chromium-headless-shell fonts-dejavu-core"
{ $apt update && $install; } >/dev/null
find_browser || true
