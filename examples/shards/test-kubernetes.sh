#!/usr/bin/env bash
# Validates job.yaml against a real Kubernetes API server on loopback. No pod runs.
# It needs etcd, kube-apiserver and kubectl: conda-forge has them as etcd, kubernetes-server
# and kubernetes-client.
set -euo pipefail
cd "$(dirname "$0")"
. ./daemons.sh
need etcd kube-apiserver kubectl openssl ss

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
	--service-account-signing-key-file "$work/accounts.key"

kube() {
	kubectl --kubeconfig /dev/null --cache-dir "$work/cache" --server "https://127.0.0.1:$port" \
		--certificate-authority "$work/certs/apiserver.crt" --token "$token" "$@"
}
await kube get --raw /api/v1/namespaces/default
kube version
kube create --validate=strict --filename job.yaml
stored=$(kube get job viewstamp --output \
	'jsonpath={.spec.completionMode} {.spec.completions} {..env[0].value} {..backoffLimitPerIndex}')
[[ $stored == "Indexed 8 8 0" ]] || fail "the server stored '$stored', expected 'Indexed 8 8 0'"

# The negative control: the server must refuse a Job that breaks a rule of its own.
refusal=$(sed 's/Mode: Indexed/Mode: NonIndexed/' job.yaml |
	kube create --dry-run=server --filename - 2>&1) || true
[[ $refusal == *"is invalid"* ]] || fail "expected a refusal of the broken Job, found: $refusal"
echo "PASSED: the API server accepts job.yaml and refuses a broken copy"
