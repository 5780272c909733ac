# shellcheck shell=bash
# The life of the package on a new Debian, which systemd runs in a container: no static check tells whether a JVM
# runs in the service's sandbox.
. deploy/checks/common.sh
needs systemd-nspawn:systemd-container pgrep:procps

root=$scratch/root

inside() { nsenter --target "$init" --all env -i PATH=/usr/sbin:/usr/bin "$@"; }
unit() { inside systemctl show --value --property "$1" mandate; }
as_node() { inside nsenter --target "$(unit MainPID)" --mount setpriv --reuid mandate "$@"; }
aot_caches() { find "$root/usr/share/mandate/lib" -type f ! -name '*.jar' | wc -l; }

# systemd takes over the control group that it starts in, so it gets a new one below ours. ../check removes it.
enter_own_cgroup() { # options of findmnt for the hierarchy, its name in /proc
    local group
    # shellcheck disable=SC2086 # options are words
    group=$(findmnt --noheadings --first-only --output TARGET $1) || return 0
    group+=$(sed -n "s/^[0-9]*:$2://p" /proc/self/cgroup)/${WORK##*/}
    mkdir "$group"
    echo "$group" >>"$WORK/cgroups"
    echo 0 >"$group/cgroup.procs"
}

boot() {
    mount -t tmpfs run /run
    enter_own_cgroup '-t cgroup2' ''
    enter_own_cgroup '-t cgroup -O name=systemd' name=systemd
    echo '127.0.0.1 localhost' >"$root/etc/hosts"
    systemd-nspawn --directory "$root" --boot --private-network --register=no --keep-unit --link-journal=no \
        --console=read-only --bind-ro "$scratch/packages:/mnt" -- systemd.journald.forward_to_console=1 \
        systemd.unit=basic.target >"$scratch/console.log" 2>&1 </dev/null &
    await pgrep --parent $! --exact systemd
    init=$(pgrep --parent $! --exact systemd)
    await inside systemctl is-active basic.target
}

# All files and accounts, without the logs and backups of the system's own tools.
inventory() {
    (cd "$root" && find . | grep -vE '^./(var/(log|lib/dpkg/triggers)/|etc/[a-z]+-$)' | sort)
    cat "$root"/etc/{passwd,group,shadow,gshadow}
}

# What 'rebuild' has built, or else this package with a higher number.
next_package() { # file
    if [ -f "$WORK/next.deb" ]; then
        cp "$WORK/next.deb" "$1"
    else
        dpkg-deb --raw-extract "$deb" "$scratch/next"
        sed -i '/^Version:/s/$/+next/' "$scratch/next/DEBIAN/control"
        quietly dpkg-deb -Znone --build "$scratch/next" "$1"
    fi
}

# A package without files, which declares the JDK of the new Debian as that of a JDK's maker would.
java_package() { # file
    mkdir -p "$scratch/java/DEBIAN"
    printf '%s\n' 'Package: jdk' 'Version: 25' 'Architecture: all' 'Provides: java25-runtime-headless' \
        'Maintainer: check' 'Description: Java' >"$scratch/java/DEBIAN/control"
    quietly dpkg-deb --build "$scratch/java" "$1"
}

check_installation() {
    refused "the installation needs Java 25" openjdk-25-jre-headless inside dpkg -i /mnt/this.deb
    quietly inside dpkg -i /mnt/java.deb
    quietly inside dpkg -i /mnt/this.deb
    expect "the installation starts nothing" "inactive disabled" "$(unit ActiveState) $(unit UnitFileState)"
    expect "systemd-analyze verify finds nothing" "" "$(inside systemd-analyze verify --man=no mandate.service 2>&1)"
    quietly inside systemd-analyze security --threshold=20 mandate.service
    ok "$(grep -o 'Overall exposure.* OK' "$scratch/output")"
}

check_failed_starts() {
    local settings=$root/etc/mandate/mandate.yaml
    cp "$settings" "$scratch/settings"
    echo 'data-dri: 1' >"$settings"
    refused "a wrong setting fails the start" failed inside systemctl start mandate
    expect "and it is not tried again" "failed 2" "$(unit ActiveState) $(unit ExecMainStatus)"

    echo '{data-dir: /tmp/a, name: a, initial-cluster: "a=http://localhost:2380,b=http://localhost:1"}' >"$settings"
    inside systemctl start --no-block mandate
    await inside bash -c ': </dev/tcp/127.0.0.1/2379'
    expect "a node that listens but has no majority is not active" activating "$(unit ActiveState)"
    inside systemctl stop mandate
    cp "$scratch/settings" "$settings"
}

check_service() {
    quietly inside systemctl enable --now mandate
    quietly inside mandate put greeting hello
    local process
    process=/proc/$(unit MainPID)
    expect "the node serves as its user" "java mandate" "$(inside cat "$process/comm") $(inside stat -c %U "$process")"
    quietly inside grep -E '/usr/share/mandate/lib/.*\.aot' "$process/maps"
    ok "it uses the AOT cache"
    refused "it cannot write outside its directory" Read-only as_node touch /var/lib/other
}

check_restart() {
    inside systemctl kill --kill-who=main --signal=KILL mandate
    await prints 1 unit NRestarts
    await prints active unit ActiveState
    ok "it is back after SIGKILL"
}

check_upgrade_without_java() {
    local process files
    process=$(unit MainPID) files=$(ls -iR "$root/usr/share/mandate")
    quietly inside dpkg --remove --force-depends jdk
    refused "an upgrade needs Java 25" openjdk-25-jre-headless inside dpkg -i /mnt/next.deb
    expect "and leaves the node and its files" "$process $files" "$(unit MainPID) $(ls -iR "$root/usr/share/mandate")"
    quietly inside dpkg -i /mnt/java.deb
}

check_upgrade() {
    local process caches
    process=$(unit MainPID) caches=$(aot_caches)
    echo 'max-txn-ops: 200' >>"$root/etc/mandate/mandate.yaml"
    quietly inside dpkg -i /mnt/next.deb
    [ "$(unit MainPID)" != "$process" ] || fail "the upgrade has not restarted the node"
    expect "the upgrade returns when $(inside mandate --version | sed -n 1p) serves" active "$(unit ActiveState)"
    expect "the data are kept" hello "$(inside mandate get greeting | grep -ow hello)"
    expect "the settings are kept" 'max-txn-ops: 200' "$(tail -n 1 "$root/etc/mandate/mandate.yaml")"
    expect "no old AOT cache stays" "$caches" "$(aot_caches)"
}

check_update_of_java() {
    touch "$scratch/before-update"
    inside dpkg-trigger --no-await /usr/lib/jvm
    quietly inside dpkg --triggers-only mandate
    quietly grep . <(find "$root/usr/share/mandate/lib" -type f -newer "$scratch/before-update")
    ok "an update of Java renews the AOT cache"
}

check_removal() {
    quietly inside dpkg --remove mandate
    expect "the removal stops the node" inactive "$(unit ActiveState)"
    quietly inside ls /var/lib/mandate/data/log /etc/mandate/mandate.yaml
    ok "and keeps data and settings"
    quietly inside dpkg --purge mandate jdk
    expect "the purge leaves no file and no account" "" "$(diff "$scratch/before" <(inventory))"
}

mkdir "$scratch/packages"
cp "$deb" "$scratch/packages/this.deb"
java_package "$scratch/packages/java.deb"
new_debian "$root"
boot
ok "a new Debian runs, after $SECONDS s"
inventory >"$scratch/before"
check_installation
[ -n "${SHORT:-}" ] || check_failed_starts
check_service
if [ -z "${SHORT:-}" ]; then
    check_restart
    next_package "$scratch/packages/next.deb"
    check_upgrade_without_java
    check_upgrade
    check_update_of_java
fi
check_removal
