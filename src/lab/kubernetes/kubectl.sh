#!/usr/bin/env bash
# Stands in for the three verbs of kubectl that need a real kubelet, so that the commands of the manual run as printed.

in_pod() { # NAMESPACE.POD COMMAND...
    local enter
    mapfile -d '' enter <"$RIG/exec/$1"
    timeout 600 "${enter[@]}" "${@:2}"
}
pid_of() { sed -zn 3p "$RIG/exec/$1" | tr -d '\0'; } # NAMESPACE.POD
kubectl() {
    local all=("$@") space='' words=()
    if [[ $1 == -n ]]; then space=$2 && shift 2; fi
    if [[ $1 != @(exec|logs|run) ]]; then
        command kubectl "${all[@]}"
        return
    fi
    : "${space:=$(command kubectl config view --minify -o 'jsonpath={..namespace}')}"
    while (($#)) && [[ $1 != -- ]]; do
        [[ $1 == @(-i|-it|--rm) ]] || words+=("$1")
        shift
    done
    case ${words[0]} in
    exec) in_pod "$space.${words[1]}" "${@:2}" ;;
    logs) cat "$LOGS/$space.$(command kubectl -n "$space" get "${words[1]}" -o 'jsonpath={..containers[0].name}')" ;;
    run) # the restricted namespace must admit the pod, but the command runs in the pod of a node
        command kubectl -n db "${words[@]}" --dry-run=server "$@" </dev/null && in_pod "$space.ringleader-1" "${@:2}" ;;
    esac
}
