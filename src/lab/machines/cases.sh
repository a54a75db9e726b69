# shellcheck shell=bash
# What an operator does with the package, as docs/operations.md says. Each case continues with the cluster of the previous case.
# "install" installs the last release, and "upgrade" this build. So without "upgrade", the cases test the last release.
# shellcheck disable=SC2034 # run.sh reads this list
CASES=(install upgrade kill journal repartition reboot needrestart socket purge)
FILE=/etc/ringleader/cluster.toml
UNITS=(ringleader ringleader-proxy)
JAVA_OPTS='RINGLEADER_JAVA_OPTS=-Xmx256m -XX:TieredStopAtLevel=1'
installed=/packages/old.deb

# send HOST/PORT TEXT: sends the text from machine 1, and prints the answer.
send() { on 1 "exec 3<>/dev/tcp/$1 && printf '$2' >&3 && timeout 20 cat <&3" | tr -d '\r'; }
proxy_answers() { send 127.0.0.1/14211 "$1\r\nquit\r\n" | grep -qx "$2"; }
has_page() { send "10.0.0.$1/13211" "GET $2 HTTP/1.0\r\n\r\n" | grep -q '^HTTP/1.. 200'; }
have_caught_up() { has_page 1 /caughtupz && has_page 2 /caughtupz && has_page 3 /caughtupz; }
await_service() { await have_caught_up && await proxy_answers 'get session' kept; }
has_logged() { on "$1" 'journalctl -u ringleader -o cat' | grep -E "$2"; }
pid_of() { on "$1" "systemctl show -P MainPID $2"; }
pids_on() { pid_of "$1" ringleader && pid_of "$1" ringleader-proxy; }

# has_restarted UNIT OLD_PID, on machine 1
has_restarted() {
    local pid
    pid=$(pid_of 1 "$1") && [[ $pid != 0 && $pid != "$2" ]]
}

kill_and_await() {
    local pid
    pid=$(pid_of 1 "$1") && ((pid > 0)) && on 1 "kill -9 $pid" && await has_restarted "$1" "$pid" && await_service
}

# Installs a package as on Ubuntu Server, where needrestart restarts services after apt. Fails if our units restart.
install_without_restart() {
    local pids
    pids=$(pids_on "$1") && on "$1" "NEEDRESTART_MODE=a apt-get install -y -qq --reinstall $installed" || return
    [[ $(pids_on "$1") == "$pids" ]] || { echo "apt has restarted a unit on machine $1." && return 1; }
}

cluster_file() {
    local id
    printf '%s\n' '[cluster]' 'name = "shop"' 'partitions = 16' 'replicas = 3' 'peer_secret = "only for this test"' 'allow_proxies = true'
    for id in "${MACHINES[@]}"; do
        printf '%s\n' '[[node]]' "id = $id" "client = \"10.0.0.$id:11211\"" "peer = \"10.0.0.$id:12211\"" "http = \"10.0.0.$id:13211\"" \
            'client_socket = "/run/ringleader/socket"' 'data = "/var/lib/ringleader"'
    done
}

case_install() {
    local machine
    for machine in "${MACHINES[@]}"; do
        on "$machine" "apt-get install -y -qq $installed" &&
            cluster_file | on "$machine" "cat >$FILE" &&
            printf '%s\n' "RINGLEADER_NODE=$machine" "$JAVA_OPTS" | on "$machine" 'cat >/etc/default/ringleader' &&
            on "$machine" "ringleader check $FILE && systemctl enable --now ringleader" || return
    done
    printf '%s\n' RINGLEADER_PROXY_{CLUSTER=shop,SERVERS='10.0.0.1,10.0.0.2,10.0.0.3',LISTEN='127.0.0.1:14211,/run/ringleader-proxy/socket'} |
        on 1 'cat >/etc/default/ringleader-proxy && systemctl enable --now ringleader-proxy' &&
        await have_caught_up && await proxy_answers 'set session 0 0 4\r\nkept' STORED && await on 1 "ringleader status --config $FILE"
}

case_upgrade() {
    local machine page version
    installed=/packages/new.deb
    version=$(on 1 "dpkg-deb --field $installed Version") || return
    for machine in "${MACHINES[@]}"; do
        install_without_restart "$machine" || return
        for page in / /metrics /status.json; do # the old process must work although its files are deleted
            await has_page "$machine" "$page" || return
        done
        await on "$machine" "ringleader status --upgrade --config $FILE" && on "$machine" 'systemctl restart ringleader' &&
            await_service && has_logged "$machine" "starts: .*$version" &&
            ! has_logged "$machine" 'NoClassDef|Failed with result' &&
            on "$machine" "grep -q 'ringleader-.*aot' /proc/$(pid_of "$machine" ringleader)/maps" || return
    done
    on 1 'systemctl restart ringleader-proxy' && await_service
}

case_kill() { kill_and_await ringleader && kill_and_await ringleader-proxy; }

# The warnings are those about the node that "kill" has killed.
case_journal() {
    on 1 "systemctl reload ${UNITS[*]}" && await has_logged 1 'Received SIGHUP' &&
        on 2 'journalctl -u ringleader -p warning -o cat' | grep WARN && ! has_logged 2 '^<[34]>'
}

# The node and the proxy keep their processes.
case_repartition() {
    local pids
    pids=$(pids_on 1) && on 2 "ringleader repartition --config $FILE --partitions 32 --yes" &&
        await_service && [[ $(pids_on 1) == "$pids" ]]
}

has_rebooted() { [[ $(init_of 1) != "$1" ]] && has_booted 1; }

# The machine still has the file from before the repartition.
case_reboot() {
    local init
    init=$(init_of 1) || return
    on 1 'systemctl reboot' # the reboot may kill this command
    await has_rebooted "$init" && await_service
}

# The unit "other" has a replaced program, too. Its restart shows that needrestart is at work.
case_needrestart() {
    local other
    on 1 'cp /usr/bin/sleep /usr/bin/other && systemd-run -u other -p Type=exec other infinity &&
        cp --remove-destination /usr/bin/sleep /usr/bin/other' &&
        other=$(pid_of 1 other) && install_without_restart 1 && await has_restarted other "$other" && await_service
}

# Asks for the item from inside the unit "container".
container_reads() {
    # shellcheck disable=SC2016 # the variables are Perl's
    local client='alarm 20; $s = IO::Socket::UNIX->new(shift) or die $!; print $s "get session\r\nquit\r\n"; print <$s>'
    on 1 "nsenter -m -t $(pid_of 1 container) perl -MIO::Socket -e '$client' /mnt/$1/socket" | grep kept
}

# A container mounts the directories of the sockets. It must find each socket again after a crash and after a restart.
case_socket() {
    local unit
    await_service && on 1 'systemd-run -u container -p Type=exec -p BindPaths=/run/ringleader:/mnt/ringleader \
        -p BindPaths=/run/ringleader-proxy:/mnt/ringleader-proxy sleep infinity' || return
    for unit in "${UNITS[@]}"; do
        await container_reads "$unit" &&
            kill_and_await "$unit" && container_reads "$unit" &&
            on 1 "systemctl restart $unit" && await_service && container_reads "$unit" || return
    done
}

case_purge() {
    on 1 'apt-get purge -y -qq ringleader && ! pgrep java && test -d /var/lib/ringleader/wal &&
        ! ls -d /usr/lib/ringleader /run/ringleader* /etc/needrestart/conf.d/ringleader* 2>/dev/null | grep .'
}
