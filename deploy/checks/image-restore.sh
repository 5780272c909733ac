# shellcheck shell=bash disable=SC2154 # image.sh has the variables
# The part of image.sh that runs the manual's restores. Functions stand in for the engine and the control plane.

docker() {
    case $* in
    'stop mandate') stop "$alone" ;;
    'start mandate') start_alone ;;
    'run --rm -i -v mandate:'*' --entrypoint sh mandate '*)
        (run alone "${5#*:}" "$(image .User)" /proc/self/ns/net sh "${@:9}")
        ;;
    *) fail "there is no stand-in for 'docker $*'" ;;
    esac
}

patch_manifests() { # patch
    cp "$scratch/manifests.json" "$scratch/unpatched.json"
    jq 'select(.kind != "StatefulSet")' "$scratch/unpatched.json" >"$scratch/manifests.json"
    jq 'select(.kind == "StatefulSet")' "$scratch/unpatched.json" |
        command kubectl patch --local -f - --patch-file "$1" -o json >>"$scratch/manifests.json"
}

in_pod() { # ordinal, command
    local variables
    mapfile -d '' -t variables <"/proc/${processes[$1]}/environ"
    nsenter --target "${processes[$1]}" --mount --net --root --wd --setuid 10001 --setgid 10001 \
        env -i "${variables[@]}" "${@:2}" 2>&1
}

is_ready() { # ordinal
    local command
    mapfile -t command < <(container '.readinessProbe.exec.command[]?')
    if [ ${#command[@]} = 0 ]; then probe readiness "$1"; else in_pod "$1" "${command[@]}"; fi
}

kubectl() {
    local ordinal
    case $* in
    'patch statefulset mandate --patch-file '*) patch_manifests "$5" ;;
    'rollout undo statefulset/mandate') cp "$scratch/unpatched.json" "$scratch/manifests.json" ;;
    'rollout status statefulset/mandate') for ordinal in 0 1 2; do await is_ready $ordinal; done ;;
    'exec -i mandate-'?' -- '*) in_pod "${3#mandate-}" "${@:5}" ;;
    'delete pod mandate-0 mandate-1 mandate-2 '*)
        for ordinal in 0 1 2; do delete_pod $ordinal; done
        for ordinal in 0 1 2; do
            start_pod $ordinal $((${addresses[$ordinal]##*.} + 50)) MANDATE_INITIAL_CLUSTER_STATE=existing
        done
        ;;
    *) fail "there is no stand-in for 'kubectl $*'" ;;
    esac
}

save_and_change() { # address
    rm -f "$scratch/snapshot"
    quietly "$mandate" snapshot save "$scratch/snapshot" --endpoints "$1:2379"
    quietly "$mandate" put greeting changed --endpoints "$1:2379"
}

check_restore_alone() {
    save_and_change 192.0.2.1
    as_in_the_manual 'In a container'
    await prints hello "$mandate" get greeting --value-only --endpoints 192.0.2.1:2379
    ok "the container serves the snapshot after the manual's restore"
    stop "$alone"
}

check_restore_of_pods() {
    save_and_change "${addresses[0]}"
    as_in_the_manual 'In the StatefulSet'
    for pod in 0 1 2; do
        expect "pod $pod serves the snapshot after the manual's restore" hello "$(greeting_at $pod)"
    done
    quietly "$mandate" status --endpoints "${addresses[0]}:2379,${addresses[1]}:2379,${addresses[2]}:2379"
}
