# shellcheck shell=bash
# The three forms of the distribution have the same content.
. deploy/checks/common.sh
needs unzip mandoc

mkdir "$scratch/tar"
tar -xf "$tarball" -C "$scratch/tar"
unzip -q "$zip" -d "$scratch/zip"
quietly diff -r "$scratch/tar" "$scratch/zip"
for form in tar zip; do quietly "$scratch/$form/mandate-$version/mandate" --version; done
ok "the zip and the tar.gz have the same files, and run"

unpacked=$scratch/tar/mandate-$version
dpkg-deb -x "$deb" "$scratch/deb"
gunzip -r "$scratch/deb/usr/share/man"
quietly diff -r "$unpacked/lib" "$scratch/deb/usr/share/mandate/lib"
for part in man bash-completion zsh; do
    quietly diff -r "$unpacked/share/$part" "$scratch/deb/usr/share/$part"
done
ok "the .deb has their jars, manual pages and completions"

# Each page of Asciidoctor loads groff's macros for links, which mandoc lacks.
expect "mandoc finds no error" "" \
    "$(mandoc -T lint -W error "$unpacked"/share/man/man1/*.1 | grep -vE 'mso|LINKSTYLE' || true)"
mandoc -T ascii -O width=1000 "$unpacked"/share/man/man1/*.1 | sed 's/.\x08//g' >"$scratch/pages"
# In ASCII, a dash looks like the two hyphens that it has replaced.
expect "no page has a dash for --" "" "$(grep -F '\(em' "$unpacked"/share/man/man1/*.1 || true)"
# shellcheck disable=SC2016 # a text of the help
for text in 'mandate lease grant [' '--timeout=DURATION' '(default: 5s)' ' $MANDATE_STORE' "'run' and 'lock' end with" \
    '[--user=NAME[:PASSWORD]]' "Mandate $version"; do
    grep -qF -- "$text" "$scratch/pages" || fail "no manual page has '$text'"
done
expect "no page shows AsciiDoc's marks" "" "$(grep -E ' _|\]_' "$scratch/pages" || true)"
[ ! -e "$unpacked/share/man/man1/mandate-demo-candidate.1" ] || fail "a hidden command has a manual page"
ok "the manual pages have the texts of the help"
