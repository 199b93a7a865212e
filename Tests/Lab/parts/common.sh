# Functions that the lab's scripts share. Source this file.
# shellcheck shell=bash disable=SC2154 # The script that sources this file sets the variables.

# shellcheck source=Sources/Services/Simulation/Demo/Scripts/waiting.sh
. "$here/../../Sources/Services/Simulation/Demo/Scripts/waiting.sh"

# api METHOD PATH [BODY-FILE [CONTENT-TYPE]]: sends one request to the API server as the administrator.
api() {
    local method=$1 path=$2 body=${3:-} type=${4:-application/json}
    local request=(--silent --show-error --fail-with-body --max-time 20 --request "$method"
        --cacert "$lab/pki/ca.crt" --cert "$lab/pki/admin.crt" --key "$lab/pki/admin.key")
    [ -z "$body" ] || request+=(--header "Content-Type: $type" --data-binary "@$body")
    curl "${request[@]}" "$server$path"
}
