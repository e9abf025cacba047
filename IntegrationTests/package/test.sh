#!/usr/bin/env bash
# Installs the program as a package on a Debian 12 that has nothing else, starts a cluster there, and runs it as a service.
#
# The system is made by debootstrap in .build, from this machine's mirror, once: the argument `system` does only that. All processes and mounts are in namespaces
# of their own, which end with this script. Ends with one line: package: N passed, M failed.
set -uo pipefail
cd "$(dirname "$0")/../.."

left_out() {
    echo "package: left out: $1"
    echo "package: 0 passed, 0 failed, 1 skipped"
    exit 0
}
if [ "${1:-}" != --inside ]; then
    [ "$(id -u)" -eq 0 ] || left_out "only root can enter another system"
    PATH=$PATH:/usr/sbin command -v debootstrap >/dev/null || left_out "debootstrap is not installed"
    unshare --mount --pid --fork true 2>/dev/null || left_out "this machine makes no namespaces"
    exec unshare --mount --pid --fork --kill-child --mount-proc "$0" --inside "${1:-}"
fi
export PATH=$PATH:/usr/sbin LC_ALL=C
work=$(mktemp -d)
root=$work/root
wheel_root=$work/wheel
# The first process of the system once that is booted, and its control group.
init=""
group=""
password=""
clean_up() {
    if [ -n "$init" ]; then
        kill -KILL "$init" && wait "$booted"
        find "$group" -depth -type d -exec rmdir {} +
    fi 2>/dev/null
    umount --recursive --lazy "$root/proc" "$root/dev" 2>/dev/null
    umount --recursive --lazy "$wheel_root/proc" "$wheel_root/dev" 2>/dev/null
    rm -rf --one-file-system "$work"
}
trap clean_up EXIT
passed=0
failed=0

# Runs a check and counts it; what it prints is shown when it fails.
check() {
    if "${@:2}" >"$work/output" 2>&1; then
        echo "ok      $1"
        passed=$((passed + 1))
    else
        echo "FAILED  $1"
        tail -20 "$work/output"
        failed=$((failed + 1))
    fi
}
finish() {
    echo "package: $passed passed, $failed failed"
    exit "$failed"
}

# The mirror that this machine uses, of either kind of source list.
mirror() {
    sed -nE 's/^URIs: *([^ ]+).*/\1/p; s/^deb +(\[[^]]*\] +)?([^ ]+).*/\2/p' \
        /etc/apt/sources.list.d/debian.sources /etc/apt/sources.list 2>/dev/null | sed -n '/\/debian$/{p;q}'
}

# A tree that is whole is kept as one file.
kept=.build/debian-12.tar
make_system() {
    [ ! -e "$kept" ] || return 0
    local mirror
    mirror=$(mirror)
    debootstrap --variant=minbase bookworm "$work/new" "${mirror:-http://deb.debian.org/debian}" || return 1
    cp /etc/resolv.conf "$work/new/etc/"
    chroot "$work/new" apt-get update || return 1
    chroot "$work/new" apt-get clean
    tar -C "$work/new" --exclude=./dev/* -cf "$kept.part" . && mv "$kept.part" "$kept" || return 1
    rm -rf "$work/new"
}
bare_system() {
    make_system && mkdir "$root" && tar -C "$root" -xf "$kept" && cp /etc/resolv.conf "$root/etc/" &&
        mount -t proc proc "$root/proc" && mount --rbind /dev "$root/dev"
}

# In a system of its own, so that neither the wheel nor the package finds libraries that the other brought.
runs_wheel() {
    local root=$wheel_root wheel
    bare_system &&
        wheel=$(tools/wheel "$root/tmp") &&
        DEBIAN_FRONTEND=noninteractive chroot "$root" apt-get install -y --no-install-recommends python3-venv &&
        chroot "$root" python3 -m venv /tmp/venv &&
        chroot "$root" /tmp/venv/bin/pip install --no-index "${wheel#"$root"}" || return 1
    chroot "$root" /tmp/venv/bin/python - <<'END' || return 1
import martlet
db = martlet.open("/tmp/people.db")
db.query("CREATE FULLTEXT INDEX names FOR (n:Person) ON EACH [n.name] OPTIONS {indexConfig: {`fulltext.analyzer`: 'english'}}")
db.query("CREATE (:Person {name: 'running', born: datetime('2020-01-01T00:00[Europe/Berlin]')})")
db.query("CALL db.awaitIndexes()")
born = db.query("CALL db.index.fulltext.queryNodes('names', 'runs') YIELD node RETURN node.born").value()
assert born.tzinfo.key == "Europe/Berlin"
END
    chroot "$root" /tmp/venv/bin/martlet shell --path /tmp/people.db -c 'MATCH (n) RETURN n.name' | grep running
}

install_package() {
    cp .build/martlet_*.deb "$root/tmp/" &&
        DEBIAN_FRONTEND=noninteractive chroot "$root" sh -c 'apt-get install -y --no-install-recommends /tmp/martlet_*.deb'
}

# One file: nothing is needed but what Debian has in packages.
needs_no_swift() {
    chroot "$root" ldd /usr/bin/martlet
    ! chroot "$root" ldd /usr/bin/martlet | grep -E 'swift|not found'
}

has_manual() {
    [ -s "$root/usr/share/doc/martlet/copyright" ] && gzip -dc "$root/usr/share/man/man1/martlet.1.gz" >"$work/martlet.1" &&
        grep -q 'martlet cluster run' "$work/martlet.1" || return 1
    command -v man >/dev/null || return 0
    man -l --warnings -Tutf8 "$work/martlet.1" 2>&1 >/dev/null | tee "$work/warnings"
    [ ! -s "$work/warnings" ]
}

completes() {
    chroot "$root" bash -c '. /usr/share/bash-completion/completions/martlet && complete -p martlet'
}

# The cluster stays in the foreground of its own process, so that one signal ends it in order.
serves() {
    chroot "$root" martlet cluster run --members 1 --free-ports --no-proxy --dir /tmp/cluster >"$work/cluster" 2>&1 &
    cluster=$!
    until grep -q '^Ctrl-C stops it' "$work/cluster"; do
        kill -0 "$cluster" 2>/dev/null || { cat "$work/cluster"; return 1; }
        sleep 0.1
    done
    address=$(grep -oEm1 'http://127\.0\.0\.1:[0-9]+' "$work/cluster")
    chroot "$root" martlet cluster status --from "${address#http://}" | grep master
}

# The pages that start three members, load data, put HAProxy in front, kill the master, back up, restore and upgrade.
follows_manual() {
    # The runner fetches pytest from this machine's package index, so it trusts whom this machine trusts.
    local authorities=/etc/ssl/certs/ca-certificates.crt
    DEBIAN_FRONTEND=noninteractive chroot "$root" apt-get install -y --no-install-recommends curl haproxy make openssl python3-venv &&
        cp "$authorities" "$root$authorities" &&
        mkdir "$root/manual" && cp -r README.md Makefile cluster-configs docs IntegrationTests "$root/manual" &&
        chroot "$root" /manual/IntegrationTests/run manual --program /usr/bin/martlet README.md using/import operating/{load-balancer,backup,upgrade} &&
        chroot "$root" dpkg --purge haproxy
}

# Where there is no systemd, as in a container.
neo4j_in_container() {
    chroot "$root" env MARTLET_ORG_NEO4J_SERVER_WEBSERVER_PORT=0 MARTLET_ONLINE_BACKUP_PORT=0 neo4j "$1"
}
runs_in_background() {
    neo4j_in_container start && neo4j_in_container status &&
        pgrep -x martlet -u "$(stat -c %u "$root/var/lib/martlet")" &&
        neo4j_in_container stop && ! neo4j_in_container status && ! pgrep -x martlet
}

# So many ports that the kernel gave, with blanks between.
free_ports() {
    python3 - "$1" <<'END'
import socket, sys
sockets = [socket.socket() for _ in range(int(sys.argv[1]))]
for one in sockets:
    one.bind(("127.0.0.1", 0))
print(*(one.getsockname()[1] for one in sockets))
END
}

# 22.5 of the Neo4j 1.8 manual, with other ports: three home directories, three coordinators, three servers.
follows_tutorial() {
    local ports home number code=1 tries=0
    tools/package archive && read -ra ports <<<"$(free_ports 15)" || return 1
    grep -q localhost "$root/etc/hosts" || echo "127.0.0.1 localhost" >>"$root/etc/hosts"
    for number in 1 2 3; do
        home=$root/opt/home$number
        mkdir -p "$home" && tar -C "$home" --strip-components 1 -xzf .build/martlet-*.tar.gz || return 1
        cat >"$home/conf/coord.cfg" <<END
server.1=localhost:${ports[0]}:3888
server.2=localhost:${ports[1]}:3889
server.3=localhost:${ports[2]}:3890

clientPort=${ports[2 + number]}
END
        echo "$number" >"$home/data/coordinator/myid"
        cat >>"$home/conf/neo4j.properties" <<END
ha.server_id = $number
ha.server = localhost:${ports[5 + number]}
ha.coordinators = localhost:${ports[3]},localhost:${ports[4]},localhost:${ports[5]}
END
        cat >>"$home/conf/neo4j-server.properties" <<END
org.neo4j.server.webserver.port=${ports[8 + number]}
org.neo4j.server.webserver.https.port=${ports[11 + number]}
org.neo4j.server.database.mode=HA
server.bolt.listen_address=:0
online_backup_port=0
END
    done
    for number in 1 2 3; do chroot "$root" "/opt/home$number/bin/neo4j-coordinator" start || return 1; done
    for number in 1 2 3; do chroot "$root" "/opt/home$number/bin/neo4j" start || return 1; done
    while [ "$tries" -lt 300 ]; do
        tries=$((tries + 1))
        # As the last step has it: every instance of the cluster, from any of them.
        if [ "$(curl -s -H 'Content-Type:application/json' -d '["org.neo4j:*"]' \
            "http://localhost:${ports[11]}/db/manage/server/jmx/query" | grep -c '"type" : "org.neo4j.management.InstanceInfo"')" -eq 3 ]; then
            code=0
            break
        fi
        sleep 0.2
    done
    [ "$code" -eq 0 ] || tail "$root"/opt/home*/data/log/*
    for number in 1 2 3; do chroot "$root" "/opt/home$number/bin/neo4j" stop || code=1; done
    for number in 1 2 3; do chroot "$root" "/opt/home$number/bin/neo4j-coordinator" stop || code=1; done
    rm -rf "$root"/opt/home*
    return "$code"
}

answers() {
    curl -sS --max-time 30 "$address/db/data/cypher" -H 'Content-Type: application/json' \
        -d '{"query": "CREATE (n {name: \"Ada\"}) RETURN n.name"}' | grep Ada
}

stops() {
    kill -TERM "$cluster" && wait "$cluster" && ! pgrep -x martlet
}

# A process that is broken says where it was; the symbols, which are a package of their own, give the names.
tells_where_it_broke() {
    chroot "$root" sh -c 'cd /tmp && exec martlet server console --set org.neo4j.server.webserver.port=0 \
        --set org.neo4j.server.webserver.https.enabled=false --set online_backup_enabled=false' >"$work/server" 2>&1 &
    local server=$!
    until grep -q '^ready ' "$work/server"; do
        kill -0 "$server" 2>/dev/null || { cat "$work/server"; return 1; }
        sleep 0.1
    done
    kill -ABRT "$server"
    wait "$server"
    cat "$work/server"
    dpkg-deb -x .build/martlet-dbgsym_*.deb "$work/symbols"
    grep -oE 'martlet\(\+0x[0-9a-f]+' "$work/server" | cut -d+ -f2 |
        xargs addr2line -f -e "$(find "$work/symbols" -name '*.debug')" | tee "$work/names"
    grep -q endAfterTrace "$work/names"
}

# As a service. Where the system is booted it has a network of its own, and its first process is systemd.

# Runs a command in the booted system.
inside() { nsenter --target "$init" --mount --uts --ipc --net --pid --cgroup --root --wdns=/ "$@"; }

boots() {
    local mounted
    mounted=$(awk '$3 == "cgroup2" { print $2; exit }' /proc/mounts)
    [ -n "$mounted" ] || { echo "no control groups of version 2 are mounted"; return 1; }
    DEBIAN_FRONTEND=noninteractive chroot "$root" apt-get install -y --no-install-recommends systemd dbus || return 1
    umount --recursive --lazy "$root/proc" "$root/dev"
    group=$mounted/martlet-package-test-$RANDOM
    mkdir "$group" || return 1
    # shellcheck disable=SC2016
    (
        echo 0 >"$group/cgroup.procs"
        exec unshare --mount --pid --net --uts --ipc --cgroup --fork --kill-child sh -ec '
            mount --bind "$1" "$1"
            mount -t proc proc "$1/proc"
            mount -t sysfs -o ro sysfs "$1/sys"
            mount -t cgroup2 cgroup2 "$1/sys/fs/cgroup"
            mount -t tmpfs tmpfs "$1/run"
            mount -t tmpfs tmpfs "$1/dev"
            mkdir "$1/dev/shm" "$1/dev/pts"
            ln -s /proc/self/fd "$1/dev/fd"
            ln -s pts/ptmx "$1/dev/ptmx"
            for name in null zero full random urandom tty; do
                touch "$1/dev/$name"
                mount --bind "/dev/$name" "$1/dev/$name"
            done
            cd "$1"
            mkdir run/before
            pivot_root . run/before
            umount --lazy run/before
            exec chroot . env -i container=test PATH=/usr/sbin:/usr/bin:/sbin:/bin /lib/systemd/systemd
        ' sh "$root"
    ) &
    booted=$!
    until init=$(pgrep -P "$booted" -x systemd) && inside systemctl is-system-running --wait; do
        [ "$(inside systemctl is-system-running)" != degraded ] || break
        kill -0 "$booted" || return 1
        sleep 0.1
    done
}

# Whether the machine allows what `boots` needs.
can_boot() {
    unshare --mount --pid --net --uts --ipc --cgroup --fork sh -c 'mount -t cgroup2 cgroup2 /sys/fs/cgroup' 2>/dev/null
}

asks() {
    nsenter --target "$init" --net curl -sS --max-time 30 -u "neo4j:$password" "http://127.0.0.1:$port/db/data/cypher" \
        -H 'Content-Type: application/json' -d "{\"query\": \"$1\"}"
}
serves_within() {
    local tries=0
    until nsenter --target "$init" --net curl -fsS --max-time 5 "http://127.0.0.1:$port/hastatus/available"; do
        tries=$((tries + 1))
        [ "$tries" -lt 300 ] || { inside journalctl --no-pager -u martlet; return 1; }
        sleep 0.2
    done
}

changes_first_password() {
    local file=$root/var/lib/martlet/graph.db.password
    until inside systemctl show -P StatusText martlet | grep '^ready'; do sleep 0.1; done
    password=wrong && asks 'RETURN 1' | grep Unauthorized && [ "$(stat -c %a "$file")" = 600 ] &&
        password=$(cat "$file") && asks 'RETURN 1' | grep CredentialsExpired &&
        asks "ALTER CURRENT USER SET PASSWORD FROM '$password' TO 'correct horse'" && password='correct horse'
}

runs_as_service() {
    port=$(free_ports 1)
    cat >"$root/etc/default/martlet" <<END
MARTLET_ORG_NEO4J_SERVER_WEBSERVER_PORT=$port
MARTLET_ORG_NEO4J_SERVER_WEBSERVER_HTTPS_PORT=$(free_ports 1)
MARTLET_SERVER_BOLT_LISTEN_ADDRESS=127.0.0.1:$(free_ports 1)
MARTLET_ONLINE_BACKUP_PORT=$(free_ports 1)
END
    ! inside systemctl --quiet is-active martlet && inside systemctl enable --now martlet && serves_within && changes_first_password &&
        asks 'CREATE (n {name: \"Ada\"}) RETURN n.name' | grep Ada &&
        [ "$(inside stat -c %U "/proc/$(inside systemctl show -P MainPID martlet)")" = martlet ] &&
        [ -d "$root/var/lib/martlet/graph.db" ] && inside systemctl reload martlet || return 1
    until inside journalctl --no-pager -u martlet | grep 'the configuration has not changed'; do sleep 0.1; done
}

# Systemd ends a process that gives no sign of life, and starts another.
replaces_what_hangs() {
    local process
    mkdir -p "$root/etc/systemd/system/martlet.service.d"
    printf '[Service]\nWatchdogSec=2\nRestartSec=0\n' >"$root/etc/systemd/system/martlet.service.d/test.conf"
    inside systemctl daemon-reload && inside systemctl restart martlet && serves_within || return 1
    process=$(inside systemctl show -P MainPID martlet)
    inside sh -c "kill -STOP $process"
    until inside journalctl --no-pager -u martlet | grep 'Watchdog timeout'; do sleep 0.2; done
    while [ "$(inside systemctl show -P MainPID martlet)" = "$process" ]; do sleep 0.2; done
    serves_within && inside systemctl show -P StatusText martlet && rm -r "$root/etc/systemd/system/martlet.service.d"
}

answers_to_neo4j() {
    inside neo4j status && inside service neo4j-service status && inside neo4j restart && serves_within &&
        inside neo4j info | grep '^org.neo4j.server.database.location=/var/lib/martlet/graph.db ' &&
        inside neo4j-backup -full -from "single://127.0.0.1:$(sed -n 's/.*BACKUP_PORT=//p' "$root/etc/default/martlet")" -to /tmp/backup \
            --secret-file /var/lib/martlet/graph.db.secret &&
        inside neo4j stop && ! inside neo4j status &&
        inside sh -c 'printf "name:ID\nAda\n" >/tmp/people.csv' &&
        inside neo4j-admin database import full neo4j --nodes=/tmp/people.csv --overwrite-destination &&
        inside neo4j start && serves_within
}

backs_up_on_a_timer() {
    inside systemctl enable --now martlet-backup.timer && inside systemctl start martlet-backup &&
        grep '^martlet_backup_last_success' "$root/var/lib/martlet-backup/martlet-backup.prom"
}

coordinates() {
    local address
    address=127.0.0.1:$(free_ports 1)
    ! inside systemctl start martlet-coordinator || true
    printf 'ha.coordinator=%s\nha.coordinators=%s\n' "$address" "$address" >>"$root/etc/martlet/coordinator.properties"
    inside systemctl restart martlet-coordinator && inside systemctl --quiet is-active martlet-coordinator || return 1
    until inside journalctl --no-pager -u martlet-coordinator | grep "ready coordinator $address"; do
        inside systemctl --quiet is-active martlet-coordinator || return 1
        sleep 0.1
    done
}

# The same program under a higher version, and with one more line in the configurations that it brings.
upgrades() {
    local process
    process=$(inside systemctl show -P MainPID martlet)
    dpkg-deb -R .build/martlet_*.deb "$work/next" && sed -i 's/^Version: .*/&+next/' "$work/next/DEBIAN/control" || return 1
    for name in martlet coordinator; do echo "# next" >>"$work/next/usr/share/martlet/$name.properties"; done
    dpkg-deb --root-owner-group -Znone --build "$work/next" "$root/next.deb" && inside dpkg -i /next.deb </dev/null || return 1
    serves_within && [ "$(inside systemctl show -P MainPID martlet)" != "$process" ] &&
        asks 'MATCH (n) WHERE n.name = \"Ada\" RETURN n.name' | grep Ada &&
        # Nobody had changed this one, but that one.
        grep '^# next' "$root/etc/martlet/martlet.properties" && ! grep '^# next' "$root/etc/martlet/coordinator.properties"
}

leaves_data() {
    inside dpkg --remove martlet && ! pgrep -x martlet && [ -e "$root/etc/martlet/martlet.properties" ] &&
        ! inside sh -c 'command -v neo4j' && inside dpkg --purge martlet && [ ! -e "$root/etc/martlet" ] &&
        inside dpkg -i /next.deb && inside systemctl start martlet && serves_within &&
        asks 'MATCH (n) WHERE n.name = \"Ada\" RETURN n.name' | grep Ada
}

if [ "${2:-}" = system ]; then
    check "a bare Debian 12 is made" make_system
    finish
fi
check "a bare Debian 12" bare_system
[ "$failed" -eq 0 ] || finish
check "the wheel runs there" runs_wheel
rm -f .build/martlet*.deb
check "the package is made" tools/package deb
check "it is installed with what it depends on" install_package
[ "$failed" -eq 0 ] || finish
check "it needs no Swift runtime" needs_no_swift
check "manual page and licences are there" has_manual
check "the shell completes its command line" completes
address=""
check "a cluster of one starts" serves
if [ -n "$address" ]; then
    check "it answers" answers
    check "it stops" stops
fi
check "it runs in the background" runs_in_background
check "the manual's tutorial works" follows_tutorial
check "the commands of the manual work" follows_manual
check "the trace of a broken process has names" tells_where_it_broke
if can_boot; then
    check "the system is booted" boots
else
    echo "left out: the services, as this machine boots no system in namespaces"
fi
if [ -n "$init" ]; then
    check "the service runs" runs_as_service
    check "a process that hangs is replaced" replaces_what_hangs
    check "Neo4j's names do what they did" answers_to_neo4j
    check "the backup service runs" backs_up_on_a_timer
    check "the coordinator's service runs" coordinates
    check "an upgrade restarts it, and keeps data and settings" upgrades
    check "removal keeps the data" leaves_data
fi
finish
