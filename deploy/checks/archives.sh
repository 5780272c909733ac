# shellcheck shell=bash
# The three forms of the distribution have the same content.
. deploy/checks/common.sh
needs unzip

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
for part in man bash-completion zsh fish; do
    quietly diff -r "$unpacked/share/$part" "$scratch/deb/usr/share/$part"
done
ok "the .deb has their jars, manual pages and completions"
