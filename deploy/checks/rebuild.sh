# shellcheck shell=bash
# Builds a copy of the sources in another directory, time zone and umask; then as the next version.
. deploy/checks/common.sh
needs git mvn:maven

build() { # options of Maven
    TZ=Asia/Kathmandu quietly mvn -B -f "$copy" -Dmaven.test.skip -Ppackages -pl deploy -am package "$@"
}

umask 002
copy=$scratch/sources
mkdir "$copy"
git ls-files -z --cached --others --exclude-standard | tar -c --null -T - | tar -x --touch -C "$copy"
chmod -R g+w "$copy"
build
for file in "$tarball" "$zip" "$deb"; do
    cmp "$file" "$copy/$file" || fail "a second build has another $file; was the first a clean one, by the same JDK?"
    ok "the same bytes: $(sha256sum "$file")"
done

next=$((${version%%.*} + 1)).0.0
build "-Drevision=$next"
cp "$copy/deploy/target/mandate_${next}_all.deb" "$WORK/next.deb"
ok "built $next"
