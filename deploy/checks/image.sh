# shellcheck shell=bash
# Builds and runs the image without an engine or a registry: a new Debian with Java stands in for its base.
. deploy/checks/common.sh
needs buildah curl jq kubectl

[ -d "$scratch/base" ] || new_debian "$scratch/base"
own_network
mount -t tmpfs run /run
# Buildah keeps a cache there, whatever its root is.
mount -t tmpfs cache /var/lib

namespace=shop
declare -a processes addresses

builder() { TMPDIR=$scratch buildah --root "$scratch/images" --storage-driver vfs "$@"; }
image() { jq -r ".OCIv1.config | $1" "$scratch/image.json"; }
manifest() { jq -r "select(.kind == \"$1\") | $2" "$scratch/manifests.json"; }
container() { manifest StatefulSet ".spec.template.spec.containers[0] | $1"; }

build_image() {
    local base
    base=$(builder from scratch)
    quietly builder add "$base" "$scratch/base" /
    quietly builder config --env PATH=/usr/local/bin:/usr/sbin:/usr/bin "$base"
    quietly builder commit --rm "$base" base
    quietly builder build --isolation chroot --pull-never --build-arg BASE=localhost/base \
        -f "$PWD/deploy/Dockerfile" -t mandate cli/target
    builder inspect --type image mandate >"$scratch/image.json"
    root=$(builder mount "$(builder from --pull-never mandate)")
    touch "$scratch/hosts" "$root/etc/hosts"
    mount --bind -o ro "$root" "$root"
    mount --bind "$scratch/hosts" "$root/etc/hosts"
    mount --bind /dev "$root/dev"
    mount -t proc proc "$root/proc"
}

# Becomes the container: a read-only root, one volume, no privileges.
run() { # volume, its path, USER:GROUP, file of the network's namespace, variables and command
    local variables
    mapfile -t variables < <(image '.Env[]')
    install -d -g "${3#*:}" -m 2770 "$scratch/$1"
    # shellcheck disable=SC2016 # for the inner shell
    exec nsenter --net="$4" unshare --mount sh -ec 'mount --bind "$2" "$1$3"; mount -t tmpfs tmp "$1/tmp"
        shift 3; exec "$@"' - "$root" "$scratch/$1" "$2" \
        chroot "$root" setpriv --reuid "${3%:*}" --regid "${3#*:}" --clear-groups --no-new-privs --bounding-set -all \
        env -i -C "$(image .WorkingDir)" "${variables[@]}" "${@:5}" >>"$scratch/$1.log" 2>&1
}

# Gives a pod a network with a new address, and the name that the headless service would give it.
connect() { # ordinal, last byte of the address
    local others
    addresses[$1]=192.0.2.$2
    ip netns add "pod$2"
    ip link add "pod$2" master pods up type veth peer eth0 netns "pod$2"
    printf '%s\n' "address add ${addresses[$1]}/24 dev eth0" 'link set '{lo,eth0}' up' | ip -n "pod$2" -batch -
    others=$(sed "/ mandate-$1\./d" "$scratch/hosts")
    printf '%s\n' "$others" "${addresses[$1]} mandate-$1.$(manifest StatefulSet .spec.serviceName).$namespace.svc" \
        >"$scratch/hosts"
}

start_pod() { # ordinal, last byte of the address, further variables
    local settings command
    connect "$1" "$2"
    mapfile -t settings < <(manifest ConfigMap '.data | to_entries[] | "\(.key)=\(.value)"')
    mapfile -t command < <(container . | jq -r --arg name "mandate-$1" --arg namespace $namespace \
        --argjson entrypoint "$(image .Entrypoint)" -f deploy/checks/command.jq)
    run "mandate-$1" "$(container '.volumeMounts[] | select(.name == "data").mountPath')" \
        "$(manifest StatefulSet '.spec.template.spec.securityContext | "\(.runAsUser):\(.runAsGroup)"')" \
        "/run/netns/pod$2" "${settings[@]}" "${@:3}" "${command[@]}" &
    processes[$1]=$!
}

stop() { # process
    kill "$1"
    wait "$1" || [ $? = 143 ]
}

delete_pod() { # ordinal
    stop "${processes[$1]}"
    ip link delete "pod${addresses[$1]##*.}"
}

probe() { # kind, ordinal
    curl --noproxy '*' -fsS --max-time 30 "http://${addresses[$2]}:$(container ".$1Probe.httpGet as \$get |
        .ports[] | select(.name == \$get.port) | \"\(.containerPort)\(\$get.path)\"")"
}

greeting_at() { "$mandate" get greeting --endpoints "${addresses[$1]}:2379" | grep -ow hello; }

start_alone() {
    local command
    mapfile -t command < <(image '.Entrypoint[], .Cmd[]')
    run alone "$(image '.Volumes | keys[0]')" "$(image .User)" /proc/self/ns/net \
        MANDATE_LISTEN_CLIENT_URLS=http://0.0.0.0:2379 "${command[@]}" &
    alone=$!
}

check_alone() {
    start_alone
    await "$mandate" put greeting hello --endpoints 192.0.2.1:2379
    quietly grep -E '/opt/mandate/lib/.*\.aot' "/proc/$alone/maps"
    expect "the image serves as its user, with its AOT cache" 10001 "$(stat -c %u "/proc/$alone")"
}

check_pods() {
    start_pod 0 10
    await probe startup 0
    quietly probe liveness 0
    refused "one pod is alive, and not ready" 503 probe readiness 0
    for pod in 1 2; do start_pod $pod 1$pod; done
    for pod in 0 1 2; do await probe readiness $pod; done
    quietly "$mandate" put greeting hello --endpoints "${addresses[0]}:2379"
    for pod in 2 1 0; do
        delete_pod $pod
        start_pod $pod 2$pod
        await probe readiness $pod
        expect "pod $pod has the data after a restart at another address" hello "$(greeting_at $pod)"
    done
    delete_pod 1
    rm -r "$scratch/mandate-1"
    start_pod 1 31 MANDATE_INITIAL_CLUSTER_STATE=existing
    await probe readiness 1
    expect "a pod that has lost its volume gets the data again" hello "$(greeting_at 1)"
}

. deploy/checks/image-restore.sh
command kubectl kustomize deploy/kubernetes |
    command kubectl label --local -f - -o json check=1 >"$scratch/manifests.json"
build_image
ok "the Dockerfile builds"
echo '127.0.0.1 localhost' >"$scratch/hosts"
ip link add pods address 02:00:00:00:00:01 up type bridge
ip address add 192.0.2.1/24 dev pods
check_alone
check_restore_alone
check_pods
check_restore_of_pods
