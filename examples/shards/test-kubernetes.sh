#!/usr/bin/env bash
# Validates job.yaml and the broker's manifest against a real Kubernetes API server on loopback.
# Its arguments, if any, are a command that then runs against that server and its controllers.
# There is no kubelet.
# It needs etcd, kube-apiserver, kube-controller-manager and kubectl: conda-forge has them as
# etcd, kubernetes-server and kubernetes-client.
set -euo pipefail
cd "$(dirname "$0")"
. ./daemons.sh
need etcd kube-apiserver kube-controller-manager kubectl openssl ss

port=${PORT:-26440}
unused "$port" $((port + 1)) $((port + 2))
client=http://127.0.0.1:$((port + 1)) peer=http://127.0.0.1:$((port + 2))
token=$(openssl rand -hex 16)
echo "$token,test,test,system:masters" >"$work/tokens.csv"
openssl ecparam -name prime256v1 -genkey -noout -out "$work/accounts.key"

start etcd --data-dir "$work/etcd" --unsafe-no-fsync \
	--listen-client-urls "$client" --advertise-client-urls "$client" \
	--listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" \
	--initial-cluster "default=$peer"
start kube-apiserver --etcd-servers "$client" --cert-dir "$work/certs" \
	--bind-address 127.0.0.1 --advertise-address 127.0.0.1 --secure-port "$port" \
	--endpoint-reconciler-type none --service-cluster-ip-range 10.0.0.0/24 \
	--token-auth-file "$work/tokens.csv" --service-account-issuer https://127.0.0.1 \
	--service-account-key-file "$work/accounts.key" \
	--service-account-signing-key-file "$work/accounts.key" \
	--disable-admission-plugins ServiceAccount

export KUBECONFIG=$work/kubeconfig KUBECACHEDIR=$work/cache
cat >"$KUBECONFIG" <<CONF
apiVersion: v1
kind: Config
current-context: viewstamp-test
contexts: [{name: viewstamp-test, context: {cluster: test, user: test}}]
users: [{name: test, user: {token: "$token"}}]
clusters:
  - name: test
    cluster: {server: "https://127.0.0.1:$port", certificate-authority: certs/apiserver.crt}
CONF
await kubectl get --raw /api/v1/namespaces/default
kubectl version
kubectl create --validate=strict --filename job.yaml
stored=$(kubectl get job viewstamp --output \
	'jsonpath={.spec.completionMode} {.spec.completions} {..env[0].value} {..backoffLimitPerIndex}')
[[ $stored == "Indexed 8 8 0" ]] || fail "the server stored '$stored', expected 'Indexed 8 8 0'"

# The negative control: the server must refuse a Job that breaks a rule of its own.
refusal=$(sed 's/Mode: Indexed/Mode: NonIndexed/' job.yaml |
	kubectl create --dry-run=server --filename - 2>&1) || true
[[ $refusal == *"is invalid"* ]] || fail "expected a refusal of the broken Job, found: $refusal"
echo "PASSED: the API server accepts job.yaml and refuses a broken copy"

kubectl delete job viewstamp

# validate_broker EDIT: submits the broker's manifest after a sed command, and stores nothing.
validate_broker() {
	sed "$1" ../deploy/kubernetes/viewstamp.yaml | kubectl create --namespace restricted \
		--dry-run=server --validate=strict --warnings-as-errors --filename -
}

# refuses EDIT REASON: a negative control.
refuses() {
	if refusal=$(validate_broker "$1" 2>&1) || [[ $refusal != *"$2"* ]]; then
		fail "expected the refusal '$2' after $1, found: $refusal"
	fi
}

kubectl create namespace restricted
kubectl label namespace restricted pod-security.kubernetes.io/warn=restricted
refuses 's/publishNotReadyAddresses/publishUnready/' 'unknown field'
refuses 's/Policy: Parallel/Policy: Random/' 'is invalid'
refuses 's/runAsNonRoot: true/runAsNonRoot: false/' 'would violate PodSecurity'
validate_broker ''
echo "PASSED: the API server accepts viewstamp.yaml and refuses three broken copies"
for job in declare-copy rebuild volume; do
	sed 's/\(viewstamp\|volume\)-N/\1-1/' "../deploy/kubernetes/$job.yaml" |
		kubectl create --namespace restricted --dry-run=server --validate=strict \
			--warnings-as-errors --filename -
done

start kube-controller-manager --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0 \
	--controllers job,statefulset,pvc-protection,garbagecollector
"$@"
