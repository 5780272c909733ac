# shellcheck shell=bash disable=SC2034 # the checks use the variables
# What the checks share. ../check runs them in the project's directory, and names a directory for them in WORK.
set -Eeuo pipefail
trap 'echo "check: failed at ${BASH_SOURCE[0]}:$LINENO: $BASH_COMMAND" >&2' ERR
trap 'exit 130' INT TERM
export LC_ALL=C.UTF-8

fail() {
    echo "check: $*" >&2
    exit 1
}

ok() { echo "ok: $*"; }

needs() { # COMMAND or COMMAND:PACKAGE, ...
    for tool; do command -v "${tool%:*}" >/dev/null || fail "${tool%:*} is not on the PATH: install ${tool#*:}"; done
}

expect() { # rule, expected, actual
    [ "$2" = "$3" ] || fail "$1: expected '$2', found '$3'"
    ok "$1"
}

quietly() { # command, whose output is shown if it fails
    "$@" >"$scratch/output" 2>&1 || fail "'$*' has failed: $(tail -n 40 "$scratch/output")"
}

refused() { # rule, part of the error, command
    if "${@:3}" >"$scratch/output" 2>&1; then fail "$1: '${*:3}' has succeeded"; fi
    grep -qF "$2" "$scratch/output" || fail "$1: expected '$2', found '$(cat "$scratch/output")'"
    ok "$1"
}

await() { # command
    local deadline=$((SECONDS + 120))
    until "$@" >"$scratch/output" 2>&1; do
        ((SECONDS < deadline)) || fail "'$*' has not succeeded within 120 s: $(tail -n 40 "$scratch/output")"
        sleep 0.2
    done
}

prints() { # expected, command
    [ "$("${@:2}")" = "$1" ]
}

# Runs the commands of a section of the manual on backups, with $scratch/snapshot as their FILE.
as_in_the_manual() { # heading
    local commands
    # shellcheck disable=SC2016 # Markdown's backticks
    commands=$(sed -n "/^### $1\$/,/^### /p" docs/server/backup.md | sed -n '/^```sh/,/^```$/{/^```/!p}')
    [ -n "$commands" ] || fail "docs/server/backup.md has no commands under '$1'"
    eval "${commands//FILE/$scratch/snapshot}" >>"$scratch/manual.log"
}

# The least Debian with systemd, of this system's release and mirror. Debian 12 has no Java 25, so it gets the JDK that
# runs here, in /usr/lib/jvm and not on the PATH.
new_debian() { # directory
    needs mmdebstrap
    if [ ! -f "$WORK/debian.tar" ]; then
        local release mirror
        release=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
        # shellcheck disable=SC2016 # apt's variable
        mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Origin: Debian' "Codename: $release" | sed -n 1p)
        [ -n "$mirror" ] || fail "apt knows no mirror of Debian $release: run 'apt-get update'"
        apt-config dump | grep -iE '^Acquire::https?::' >"$scratch/apt.conf" || true
        TMPDIR=$scratch quietly mmdebstrap --variant=essential --include=systemd,passwd,libstdc++6 \
            --aptopt="$scratch/apt.conf" "$release" "$WORK/debian.tar" "deb $mirror $release main"
    fi
    mkdir "$1"
    tar -xf "$WORK/debian.tar" --numeric-owner -C "$1"
    local jdk
    jdk=$("${JAVA_HOME:+$JAVA_HOME/bin/}java" -XshowSettings:properties -version 2>&1 | sed -n 's/^ *java.home = //p')
    mkdir -p "$1/usr/lib/jvm/jdk"
    tar -ch --exclude=src.zip -C "$jdk" bin conf lib release | tar -x -C "$1/usr/lib/jvm/jdk"
}

# Starts the check again on a network of its own, where all ports are free.
own_network() {
    needs ip:iproute2
    [ -n "${OWN_NETWORK:-}" ] || OWN_NETWORK=1 exec unshare --net bash "$0"
    ip link set lo up
}

scratch=$WORK/scratch
mkdir -p "$scratch"
mountpoint -q "$scratch" || mount -t tmpfs -o mode=755 scratch "$scratch"
trap '[ $? = 0 ] || tail -n 30 "$scratch"/*.log 2>/dev/null' EXIT

version=$(sed -n 's:^ *<revision>\(.*\)</revision>:\1:p' common/bom/pom.xml)
tarball=cli/target/mandate-$version.tar.gz
zip=cli/target/mandate-$version.zip
deb=deploy/target/mandate_${version/-SNAPSHOT/\~snapshot}_all.deb
mandate=cli/target/mandate-$version/mandate-$version/mandate
if [ -n "${RELEASE:-}" ]; then
    version=$(basename "$RELEASE")
    tarball=$RELEASE/downloads/mandate-$version.tar.gz
    zip=$RELEASE/downloads/mandate-$version.zip
    deb=$RELEASE/downloads/mandate_${version}_all.deb
fi
for file in "$tarball" "$zip" "$deb"; do
    [ -f "$file" ] || fail "there is no $file: run 'mvn -DskipTests -pl deploy -am package', or .ci/release"
done
