# shellcheck shell=bash
# What the usual tools say of the package and the scripts.
. deploy/checks/common.sh
needs lintian shellcheck

shellcheck -x deploy/check deploy/checks/*.sh deploy/deb/serve deploy/deb/control/p*
ok shellcheck
lintian --allow-root --fail-on error,warning "$deb"
ok "lintian has no errors and no warnings"
