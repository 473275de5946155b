#!/bin/sh
# Prints the path of a Chromium, or nothing.
command -v chromium-headless-shell || command -v chromium || command -v chromium-browser || command -v google-chrome || true
