# Creates the workloads of a JSON file, and checks whether they are ready. Source this file.
# shellcheck shell=bash disable=SC2154 # control-plane.sh sets the variables.

# The API accepts no List, so each object is posted to the path of its kind.
create_workloads() {
    local path object
    while IFS=$'\t' read -r path object; do
        api POST "$path" <(printf '%s' "$object") >/dev/null || fail "the API refused $object"
    done < <(jq -r --arg policy "$(<"$lab/policy")" '.items[]
        | if .kind == "PodDisruptionBudget" then .apiVersion = $policy else . end
        | (if .apiVersion == "v1" then "/api/v1" else "/apis/" + .apiVersion end) as $group
        | (if .metadata.namespace then "/namespaces/" + .metadata.namespace else "" end) as $namespace
        | [$group + $namespace + "/" + (.kind | ascii_downcase) + "s", tojson] | join("\t")' "$1")
}

# Marks the pods with the label `lab: finishes` as Succeeded, because simulated containers never exit.
finish_jobs() {
    local path body=$lab/succeeded.json
    echo '{"status": {"phase": "Succeeded"}}' >"$body"
    while read -r path; do
        api PATCH "$path/status" "$body" application/merge-patch+json
    done < <(api GET '/api/v1/pods?labelSelector=lab%3Dfinishes' |
        jq -r '.items[] | select(.status.phase == "Running") | "/api/v1/namespaces/\(.metadata.namespace)/pods/\(.metadata.name)"')
}

# all_match PATH FILTER: succeeds if the jq filter is true for all objects at /apis/PATH.
all_match() { api GET "/apis/$1" | jq --exit-status "[.items[] | $2] | all"; }

workloads_ready() {
    finish_jobs
    all_match apps/v1/deployments '.status.readyReplicas == .spec.replicas' &&
        all_match apps/v1/statefulsets '.status.readyReplicas == .spec.replicas' &&
        all_match apps/v1/daemonsets '.status.desiredNumberScheduled > 0 and .status.numberReady == .status.desiredNumberScheduled' &&
        all_match batch/v1/jobs 'if .metadata.labels.lab == "finishes" then .status.succeeded == .spec.completions else .status.active == .spec.parallelism end' &&
        all_match "$(<"$lab/policy")/poddisruptionbudgets" '.status.disruptionsAllowed > 0'
}

count_pods() { api GET /api/v1/pods | jq '.items | length'; }
