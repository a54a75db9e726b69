#!/usr/bin/env bash
# Makes a tarball and a Debian package, with a Java of their own, from target/ringleader.jar: "make package".
set -euo pipefail
umask 022 # every user may run the program
[ -z "${JAVA_HOME:-}" ] || PATH=$JAVA_HOME/bin:$PATH
cd "$(dirname "$0")/../.."
jar=${JAR:-target/ringleader.jar}
version=$(java -jar "$jar" version | cut -d' ' -f2)
machine=$(dpkg --print-architecture 2>/dev/null || uname -m)
out=target/package
rm -rf "$out"

# ---- the program, as it lies in both
root=$out/ringleader-$version
mkdir -p "$root/bin" "$root/lib" "$root/share/bash-completion/completions"
cp bin/ringleader "$root/bin/"
cp "$jar" "$root/lib/ringleader.jar"
cp -r LICENSE README.md CHANGELOG.md SECURITY.md docs "$root/"
# The page on libraries tells users to copy from the samples that it links, so the samples go into the manual.
sample='\.\./(src/lab/clients/failover|deploy)/([[:alnum:]_]+\.[a-z]+)'
mkdir "$root/docs/samples"
grep -oE "$sample" docs/libraries.md | while read -r file; do cp "docs/$file" "$root/docs/samples/"; done
sed -i -E "s#$sample#samples/\\2#g" "$root/docs/libraries.md"
# One of these files is a page, which links the programs beside it.
grep -oP '\]\(\K\w+\.\w+' "$root/docs/samples/README.md" | while read -r file; do cp "src/lab/clients/failover/$file" "$root/docs/samples/"; done
sed -i 's#\.\./\.\./\.\./\.\./docs/#../#g' "$root/docs/samples/README.md"
# Other links to the sources become plain text, because the packages lack most of these files.
sed -i -z -E 's#\[([^][]*)\]\((\.\./)?(src/|jepsen/|deploy/|CONTRIBUTING)[^)]*\)#\1#g' "$root"/*.md "$root"/docs/*.md
cp src/main/resources/META-INF/licenses/libraries.txt "$root/LICENSE-libraries"
cp -r deploy/prometheus deploy/grafana "$root/share/"
mkdir "$root/deploy"
cp -r deploy/{helm,kubernetes,Containerfile} "$root/deploy/"
# java.management and jdk.management: memory and collections; java.naming and java.xml: logback; jdk.httpserver: the HTTP port;
# jdk.net: quick acknowledgements; jdk.unsupported: queues without locks, and signals;
# java.net.http: the controller reaches Kubernetes
jlink --add-modules java.management,jdk.management,java.naming,java.xml,jdk.httpserver,jdk.net,jdk.unsupported,java.net.http \
    --strip-debug --no-header-files --no-man-pages --compress=zip-6 --output "$root/runtime"
chmod -R u+w "$root/runtime"
if command -v strip >/dev/null; then
    find "$root/runtime" -type f \( -name '*.so' -o -perm -u+x \) -exec strip --strip-unneeded {} +
fi
java -cp "target/classes:$jar" io.ringleader.lab.manual.ManPages "$root/share/man/man1"
java -jar "$jar" generate-completion | tail -n +2 >"$root/share/bash-completion/completions/ringleader"
chmod -R a+rX "$root" # the clone may be readable only for its owner
tar -C "$out" --owner=0 --group=0 -czf "$out/ringleader-$version-$machine.tar.gz" "ringleader-$version"

# ---- the Debian package
if ! command -v dpkg-deb >/dev/null; then
    echo "There is no dpkg-deb, so only the tarball was made."
    exit 0
fi
deb=$out/deb
mkdir -p "$deb/usr/lib/ringleader" "$deb/usr/bin" "$deb/usr/share/doc/ringleader" "$deb/usr/lib/systemd/system" \
    "$deb/usr/share/ringleader" "$deb/DEBIAN"
cp -r "$root/bin" "$root/lib" "$root/runtime" "$deb/usr/lib/ringleader/"
cp -r "$root/share/man" "$root/share/bash-completion" "$deb/usr/share/"
gzip -9n "$deb"/usr/share/man/man1/*
ln -s ../lib/ringleader/bin/ringleader "$deb/usr/bin/ringleader"
cat deploy/package/copyright "$root/LICENSE-libraries" >"$deb/usr/share/doc/ringleader/copyright"
cp -r "$root/share/prometheus" "$root/share/grafana" "$root"/*.md "$root/docs" "$root/deploy" "$deb/usr/share/doc/ringleader/"
# some builds of Java contain a zlib of their own
mkdir -p "$deb/usr/share/lintian/overrides"
echo 'ringleader: embedded-library zlib [usr/lib/ringleader/runtime/lib/*]' >"$deb/usr/share/lintian/overrides/ringleader"
cp deploy/package/ringleader{,-proxy}.service "$deb/usr/lib/systemd/system/"
# postinst copies these files to /etc. They are no conffiles: if a release changed a conffile that the operator has edited, dpkg would ask
# what to do, and an upgrade without a terminal would stop half way.
cp deploy/package/{cluster.toml,ringleader.default,needrestart.conf} "$deb/usr/share/ringleader/"
# who builds the package maintains it: DEBEMAIL, as for Debian's own tools, or the author of the last commit
maintainer=$(git log -1 --format='%an <%ae>' 2>/dev/null || echo "$(id -un) <$(id -un)@$(hostname -f)>")
if [ -n "${DEBEMAIL:-}" ]; then
    maintainer="${DEBFULLNAME:-$DEBEMAIL} <$DEBEMAIL>"
fi
{
    printf 'ringleader (%s) unstable; urgency=medium\n\n' "$version"
    awk -v release="$version" '/^## / { on = $2 == release } on && /^(- |  )/ { printf "%s%s", /^- / ? "\n" : " ", substr($0, 3) } END { print "" }' \
        CHANGELOG.md | sed 1d | sed 's/\[\([^]]*\)\]([^)]*)/\1/g' | while read -r change; do
        fold -s -w 74 <<<"$change" | sed '1s/^/  * /; 1!s/^/    /; s/ *$//'
    done
    printf '\n -- %s  %s\n' "$maintainer" "$(git log -1 --format=%aD 2>/dev/null || date -R)"
} | gzip -9n >"$deb/usr/share/doc/ringleader/changelog.gz"
# the virtual machine says itself which C library it needs
libc=$(find "$root/runtime" -type f -exec grep -aoh 'GLIBC_2\.[0-9]*' {} + | sort -uV | tail -n 1 | cut -d_ -f2)
cat >"$deb/DEBIAN/control" <<END
Package: ringleader
Version: $version
Architecture: $machine
Maintainer: $maintainer
Depends: libc6 (>= $libc), libgcc-s1, libstdc++6, zlib1g, adduser
Section: database
Priority: optional
Installed-Size: $(du -sk "$deb" | cut -f1)
Description: strongly consistent key-value database that speaks memcached
 A durable, sharded, in-memory key-value database on Raft. Any memcached
 client can talk to any node.
END
cp deploy/package/{postinst,prerm,postrm} "$deb/DEBIAN/"
chmod -R a+rX "$deb"
chmod 755 "$deb"/DEBIAN/{postinst,prerm,postrm}
dpkg-deb --root-owner-group --build "$deb" "$out/ringleader_${version}_$machine.deb" >/dev/null
rm -rf "$deb"
ls -1 "$out"/*.tar.gz "$out"/*.deb
