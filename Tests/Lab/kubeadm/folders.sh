# shellcheck shell=bash disable=SC2034  # The scripts that read this file use its variables.
# The folders of the lab. They are outside the checkout, so all checkouts of a machine share the downloads.
here=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
cache=${EVENKEEL_LAB_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/evenkeel}
# The absolute path is exported, because `lab.sh run` changes HOME and some scripts change the directory.
EVENKEEL_LAB_CACHE=$(readlink -m "$cache")
export EVENKEEL_LAB_CACHE
lab=$EVENKEEL_LAB_CACHE/kubeadm
# The disks, keys and logs of the present cluster.
cluster=$lab/cluster
