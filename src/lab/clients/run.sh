#!/usr/bin/env bash
# Starts clusters of three nodes, and calls there what each client library offers. Prints a table.
# Then restarts, kills, pauses and cuts off nodes, and restarts the proxy, while the libraries work. Prints a table for each round,
# for the lock libraries, and for the recipes of the frameworks.
#   --rounds=regex   only these rounds; failover/run.py --help has more options
#   --write    also puts the verdicts under faults into docs/libraries.md
# ONLY=regex: only the faults, and only for clients whose names match. ONLY=locks: only the lock libraries.
# ONLY=caches: Django, Laravel, Rails and Symfony overfill a cluster that evicts. ONLY=hit-rate: compares the hit rate with memcached's.
# What is missing is installed if that is possible (apt-get as root, npm, current.sh); what cannot be is said so in the table.
# PORT: client port of the first node (21411); those of the second cluster are 10 higher, those of the third 20.
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
work=$PWD/target/clients
scripts=src/lab/clients
port=${PORT:-21411}
mvn=${MVN:-mvn -q -B}
rm -rf "$work/data" "$work/logs"
mkdir -p "$work/logs"
export NODE_PATH=$work/node_modules PYTHONDONTWRITEBYTECODE=1

# ---- installing

missing=()
need() { # a command that succeeds when it is there; the package
    eval "$1" >/dev/null 2>&1 || missing+=("$2")
}
install_missing() {
    ((${#missing[@]})) || return 0
    if [[ $(id -u) == 0 ]] && command -v apt-get >/dev/null; then
        apt-get update -qq >"$work/logs/apt.log" 2>&1
        for packages in "${missing[@]}"; do
            # shellcheck disable=SC2086  # several packages in one word
            DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends $packages >>"$work/logs/apt.log" 2>&1
        done
    else
        echo "To run all clients: apt-get install ${missing[*]}" >&2
    fi
}
need 'php -r "exit(class_exists(\"Memcached\") ? 0 : 1);"' 'php-cli php-memcached'
# the interpreter Debian installs packages for, not one that hides it
python=/usr/bin/python3
need "$python -c 'import pymemcache'" python3-pymemcache
need "$python -c 'import django'" python3-django
need "$python -c 'import cachalot'" python3-django-cachalot
need '[[ -d /usr/share/php/Symfony/Component/Cache ]]' php-symfony-cache
need '[[ -d /usr/share/php/Symfony/Component/Lock ]]' php-symfony-lock
need 'command -v memcached' memcached
need '[[ -d /usr/share/php/Symfony/Component/HttpFoundation ]]' php-symfony-http-foundation
for part in Cache Config Container Session; do
    need "[[ -d /usr/share/php/Illuminate/$part ]]" "php-illuminate-${part,}"
done
need 'ruby -e "require %q(action_dispatch); require %q(dalli)"' 'ruby ruby-actionpack ruby-dalli'
need '[[ -d /usr/share/php/Symfony/Component/RateLimiter ]]' php-symfony-rate-limiter
need 'ruby -e "require %q(rack/attack)"' ruby-rack-attack
if [[ ${ONLY:-} != hit-rate ]]; then
    $scripts/current.sh >"$work/logs/current.log" 2>&1 || echo "Some current releases are missing; see $work/logs/current.log." >&2
fi
if [[ ${ONLY:-} == caches || ${ONLY:-} == hit-rate ]]; then
    install_missing
    [[ $ONLY == caches ]] && program=run.py || program=hit_rate.py
    PORT=$((port + 20)) exec $python $scripts/caches/$program
fi
need 'command -v memccapable' libmemcached-tools
need 'php -r "exit(class_exists(\"Memcache\") ? 0 : 1);"' php-memcache
need "$python -c 'import memcache'" python3-memcache
need "$python -c 'import pylibmc'" python3-pylibmc
need 'perl -MCache::Memcached -e 1' libcache-memcached-perl
need 'perl -MCache::Memcached::Fast -e 1' libcache-memcached-fast-perl
need '[[ -d /usr/share/gocode/src/github.com/bradfitz/gomemcache ]]' 'golang-go golang-github-bradfitz-gomemcache-dev'
need '[[ -f /usr/include/libmemcached/memcached.h ]]' 'gcc libc6-dev libmemcached-dev'
need 'command -v haproxy' haproxy
need 'command -v nft' nftables
need 'command -v ss' iproute2
need "$python -c 'import flask_caching'" python3-flask-caching
need "$python -c 'import oslo_cache'" python3-oslo.cache
need "$python -c 'import tooz'" python3-tooz
install_missing
if command -v npm >/dev/null && ! [[ -d $NODE_PATH/memjs && -d $NODE_PATH/memcached && -d $NODE_PATH/memcache-client && -d $NODE_PATH/memcache ]]; then
    npm install --silent --no-audit --no-fund --prefix "$work" memjs@1.3.2 memcached@2.2.2 memcache-client@1.0.5 memcache@1.7.0 \
        >"$work/logs/npm.log" 2>&1
fi
if ! ls "$work/java/"*.jar >/dev/null 2>&1; then
    $mvn dependency:copy-dependencies -DincludeArtifactIds=spymemcached,xmemcached,slf4j-api -DoutputDirectory="$work/java" \
        >"$work/logs/jars.log" 2>&1
fi
if ! ls "$work/java/"folsom-*.jar >/dev/null 2>&1; then
    $mvn -f $scripts/folsom.xml org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies \
        -DexcludeArtifactIds=slf4j-api -DoutputDirectory="$work/java" >"$work/logs/folsom.log" 2>&1
fi
under_faults() { # options
    PORT=$((port + 20)) $python $scripts/failover/run.py "$@"
}
locks() {
    local version=5.16.0 part
    for part in shedlock-core shedlock-provider-memcached-spy; do
        [[ -f $work/java/$part-$version.jar ]] ||
            $mvn dependency:copy -Dartifact=net.javacrumbs.shedlock:$part:$version -DoutputDirectory="$work/java" \
                >"$work/logs/$part.log" 2>&1
    done
    PORT=$((port + 20)) $python $scripts/locks/run.py
}
if [[ ${ONLY:-} == locks ]]; then
    locks
    exit
elif [[ -n ${ONLY:-} ]]; then
    under_faults --only "$ONLY" "$@"
    exit
fi

# ---- the clusters: one for everybody, and one with a user, who logs in by SASL

export MEMCACHE_USERNAME=ann MEMCACHE_PASSWORD=apple
guarded=$((port + 10))
clusters=()
stop() {
    ((${#clusters[@]})) && kill "${clusters[@]}" && wait "${clusters[@]}" 2>/dev/null
    clusters=()
}
trap stop EXIT
cluster() { # name, port of the first node
    bin/ringleader local --base-port="$2" --data="$work/data/$1" --partitions=8 >"$work/logs/$1.log" 2>&1 &
    clusters+=($!)
}
answers() { # port, what is said; the last line of the answer
    timeout 5 bash -c "exec 3<>/dev/tcp/127.0.0.1/$1; printf '%b' '$2' >&3; tail -n 1 <&3" 2>/dev/null
}
await() { # name, port, what is said before flush_all, which needs every partition
    for ((try = 0; try < 120; try++)); do
        [[ $(answers "$2" "$3flush_all\r\nquit\r\n") == OK* ]] && return
        sleep 0.5
    done
    echo "The cluster does not serve; see $work/logs/$1.log." >&2
    exit 1
}
cluster open "$port"
await open "$port" ''
mkdir -p "$work/data/guarded"
echo "$MEMCACHE_USERNAME:$MEMCACHE_PASSWORD" >"$work/data/guarded/users"
{
    printf '[cluster]\nname = "guarded"\npartitions = 8\nauth_file = "users"\npeer_secret = "only for this test"\n'
    for node in 1 2 3; do
        printf '[[node]]\nid = %d\nclient = "127.0.0.1:%d"\n' $node $((guarded + node - 1))
        printf 'peer = "127.0.0.1:%d"\ndata = "node%d"\n' $((guarded + node + 999)) $node
    done
} >"$work/data/guarded/cluster.toml"
cluster guarded "$guarded"
await guarded "$guarded" 'set login 0 0 9\r\nann apple\r\n'

# ---- the clients

table=$'| client | protocol | passed | failed |\n| --- | --- | --- | --- |'
bad=0
row() { # client, protocol, passed, failed, of these not known to fail with memcached too (all, if not given)
    table+=$'\n'"| $1 | $2 | $3 | $4 |"
    local unknown=${5:-$4}
    [[ $unknown == 0 || $unknown == - ]] || bad=1
}
exercise() { # client, protocol, what shows that it is there, command
    local name=$1 protocol=$2 log="$work/logs/$1-$2.log"
    log=${log//[ ,]/-}
    if ! eval "$3" >/dev/null 2>&1; then
        row "$name" "$protocol" 'not installed' -
        return
    fi
    shift 3
    timeout 120 "$@" >"$log" 2>&1
    local code=$? result
    result=$(grep -oE '^passed [0-9]+ failed [0-9]+$' "$log" | tail -n 1)
    if [[ -n $result ]]; then
        row "$name" "$protocol" "$(cut -d' ' -f2 <<<"$result")" "$(cut -d' ' -f4 <<<"$result")"
    else
        row "$name" "$protocol" '?' "broke off with code $code"
    fi
    [[ $code == 0 ]] || { echo "== $name, $protocol"; cat "$log"; }
}
capable() { # protocol, option
    local log="$work/logs/memccapable-$1.log"
    if ! command -v memccapable >/dev/null; then
        row memccapable "$1" 'not installed' -
        return
    fi
    timeout 120 memccapable -h 127.0.0.1 -p "$port" "$2" >"$log" 2>&1
    local failures='\[FAIL\]|Failed to connect'
    # docs/compatibility.md says why delete does
    row memccapable "$1" "$(grep -c '\[pass\]' "$log")" "$(grep -cE "$failures" "$log")" \
        "$(grep -E "$failures" "$log" | grep -vcE '^ascii delete')"
    grep -B 3 FAIL "$log"
}
capable text -a
capable binary -b
for protocol in text binary; do
    exercise php-memcached $protocol 'php -r "exit(class_exists(\"Memcached\") ? 0 : 1);"' \
        php $scripts/php_client.php 127.0.0.1 "$port" $protocol
done
exercise php-memcached 'binary, SASL' 'php -r "exit(Memcached::HAVE_SASL ? 0 : 1);"' \
    php $scripts/php_client.php 127.0.0.1 "$guarded" binary "$MEMCACHE_USERNAME" "$MEMCACHE_PASSWORD"
# this one logs in by itself where the environment names a user
exercise Dalli binary 'ruby -e "require %q(dalli)"' env -u MEMCACHE_USERNAME -u MEMCACHE_PASSWORD \
    ruby $scripts/dalli_client.rb 127.0.0.1 "$port" binary
exercise Dalli 'binary, SASL' 'ruby -e "require %q(dalli)"' ruby $scripts/dalli_client.rb 127.0.0.1 "$guarded" binary
exercise 'current Dalli' meta "unshare --root=\"\$work/sid\" true" env -u MEMCACHE_USERNAME -u MEMCACHE_PASSWORD \
    unshare --root="$work/sid" ruby - 127.0.0.1 "$port" meta <$scripts/dalli_client.rb
exercise pymemcache text "$python -c 'import pymemcache'" $python $scripts/pymemcache_client.py 127.0.0.1 "$port"
exercise memjs binary "[[ -d \$NODE_PATH/memjs ]]" env -u MEMCACHE_USERNAME -u MEMCACHE_PASSWORD \
    node $scripts/memjs_client.js 127.0.0.1 "$port"
exercise memjs 'binary, SASL' "[[ -d \$NODE_PATH/memjs ]]" node $scripts/memjs_client.js 127.0.0.1 "$guarded"
exercise 'memcached of npm' text "[[ -d \$NODE_PATH/memcached ]]" node $scripts/memcached_client.js 127.0.0.1 "$port"

# the Java clients are tests of their own, which start their own clusters
rm -f target/failsafe-reports/*Client{Libraries,Login}IT.xml
$mvn -Dtest=NONE -Dsurefire.failIfNoSpecifiedTests=false -Dit.test='ClientLibrariesIT,ClientLoginIT' verify \
    >"$work/logs/java.log" 2>&1
for client in spymemcached xmemcached; do
    for protocol in text binary 'binary, SASL'; do
        class=ClientLibrariesIT
        [[ $protocol == *SASL ]] && class=ClientLoginIT
        report=$(ls target/failsafe-reports/*$class.xml 2>/dev/null)
        if [[ -z $report ]]; then
            row $client "$protocol" '?' "did not run"
            continue
        fi
        # the report has the number of a case only: 1 to 3 are the nodes in text, or with SASL, and 4 to 6 in binary
        row $client "$protocol" $($python - "$report" $client "$protocol" <<'PYTHON'
import sys
import xml.etree.ElementTree as tree

report, client, protocol = sys.argv[1:]
passed = failed = 0
for case in tree.parse(report).iter("testcase"):
    name = case.get("name")
    if name.startswith(client + "(") and (int(name[name.rindex("[") + 1 : -1]) > 3) == (protocol == "binary"):
        if any(case.find(tag) is not None for tag in ("failure", "error", "skipped")):
            failed += 1
        else:
            passed += 1
print(passed, failed if passed + failed else "none")
PYTHON
        )
    done
done

echo
echo "$table"

# ---- under faults

stop
echo
under_faults "$@" || bad=1
echo
locks || bad=1
echo
PORT=$((port + 20)) $python $scripts/caches/run.py || bad=1
exit $bad
