# shellcheck shell=bash
# What the usual tools say of the package and the scripts.
. packaging/checks/common.sh
needs lintian shellcheck

shellcheck -x packaging/check packaging/checks/*.sh packaging/deb/serve packaging/deb/control/p*
ok shellcheck
lintian --allow-root --fail-on error,warning "$deb"
ok "lintian has no errors and no warnings"
