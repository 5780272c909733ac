# shellcheck shell=bash
# The manifests on a real control plane, whose store is Mandate. Its nodes have no kubelet, so no pod runs.
. deploy/checks/common.sh
PATH=${KUBERNETES_BIN:+$KUBERNETES_BIN:}$PATH
needs kubectl openssl kube-{apiserver,controller-manager,scheduler}:"Kubernetes' server binaries, or set KUBERNETES_BIN"
own_network

export KUBECONFIG=$scratch/kubeconfig KUBECACHEDIR=$scratch/cache

start_control_plane() {
    local key=$scratch/accounts.key
    "$mandate" server --data-dir "$scratch/store" >"$scratch/store.log" 2>&1 &
    await grep 'ready to serve' "$scratch/store.log"
    quietly openssl genrsa -out "$key"
    echo 'token,check,1,system:masters' >"$scratch/tokens"
    kube-apiserver --etcd-servers=http://localhost:2379 --cert-dir="$scratch" --token-auth-file="$scratch/tokens" \
        --advertise-address=192.0.2.1 --service-cluster-ip-range=10.0.0.0/24 \
        --service-account-issuer=https://localhost --service-account-{signing-,}key-file="$key" \
        --disable-admission-plugins=ServiceAccount,TaintNodesByCondition >"$scratch/apiserver.log" 2>&1 &
    quietly kubectl config set-cluster check --server=https://127.0.0.1:6443 --insecure-skip-tls-verify
    quietly kubectl config set-credentials check --token=token
    quietly kubectl config set-context check --cluster=check --user=check
    quietly kubectl config use-context check
    await kubectl get --raw /readyz
    local options=(--kubeconfig="$KUBECONFIG" --leader-elect=false --secure-port=0)
    kube-controller-manager "${options[@]}" --controllers=statefulset,disruption,persistentvolume-binder \
        >"$scratch/controllers.log" 2>&1 &
    kube-scheduler "${options[@]}" >"$scratch/scheduler.log" 2>&1 &
}

add_volume() {
    quietly kubectl create -f - <<YAML
apiVersion: v1
kind: PersistentVolume
metadata: {name: $1}
spec: {capacity: {storage: 1Ti}, accessModes: [ReadWriteOnce], hostPath: {path: /$1}}
YAML
}

add_node() {
    quietly kubectl create -f - <<YAML
apiVersion: v1
kind: Node
metadata: {name: $1, labels: {kubernetes.io/hostname: $1}}
status: {capacity: {cpu: 64, memory: 64Gi, pods: 100}}
YAML
}

used_nodes() { kubectl get pods -o jsonpath='{.items[*].spec.nodeName}' | xargs -n 1 | sort | xargs; }
pod_waits_for_node() { kubectl get pods -o jsonpath='{..message}' | grep anti-affinity; }

make_ready() {
    kubectl patch pod "$1" --subresource=status \
        -p '{"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}}'
}

evict() {
    kubectl create --raw "/api/v1/namespaces/default/pods/$1/eviction" -f - \
        <<<'{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "'"$1"'"}}'
}

start_control_plane
for name in a b c; do add_volume $name; done
for name in a b; do add_node $name; done
quietly kubectl label namespace default pod-security.kubernetes.io/{enforce,warn}=restricted
quietly kubectl apply --validate=strict --warnings-as-errors -k deploy/kubernetes
ok "$(kube-apiserver --version) takes the manifests: strict schema, 'restricted' pod security, no warning"

await pod_waits_for_node
expect "with two nodes, the third pod waits" "a b" "$(used_nodes)"
add_node c
await prints "a b c" used_nodes
ok "with three, each has one"

for pod in mandate-{0,1,2}; do quietly make_ready "$pod"; done
await prints 3 kubectl get poddisruptionbudget mandate -o 'jsonpath={.status.currentHealthy}'
quietly evict mandate-0
refused "one pod can be evicted, and no second" "disruption budget" evict mandate-1

# What a kubelet reports: deleted pods are gone, and the others are ready.
play_kubelet() {
    while sleep 0.5; do
        kubectl get pods -o jsonpath='{range .items[*]}{.metadata.name} {.metadata.deletionTimestamp}{"\n"}{end}' |
            while read -r pod deleted; do
                if [ -n "$deleted" ]; then kubectl delete pod "$pod" --force; else make_ready "$pod"; fi || true
            done
    done
}

programs() { kubectl get pods -o jsonpath='{.items[*].spec.containers[0].command[0]}'; }

play_kubelet >/dev/null 2>&1 &
kubectl() {
    if [ "$1" = exec ]; then
        expect "no node runs while $3 is restored" "sh sh sh" "$(programs)" >&2
    else
        command kubectl "$@"
    fi
}
touch "$scratch/snapshot"
as_in_the_manual 'In the StatefulSet'
expect "all pods run nodes again after the manual's restore" "" "$(programs)"
