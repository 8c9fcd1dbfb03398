#!/usr/bin/env bash
# Builds every artifact of a release into target/dist, with checksums: `src/build/release.sh [COMMIT]`. The default is HEAD.
# Needs Git, a current JDK, Maven and npm with network access, GNU tar and coreutils, and a Python with pip and setuptools 77 or later,
# which PYTHON may name.
#
# It writes these files:
#   rtm-locks.jar                              the service and the command line
#   rtm-locks-VERSION-SYSTEM-PROCESSOR.tar.gz  the archive for this platform
#   rtm-locks-client*, rtm-locks-testing*      the Java client and the in-memory service, each with its POM, sources and Javadoc
#   rtm-locks-embedded*                        the node for apps to embed, likewise
#   rtm-locks-VERSION.tgz                      the npm package, which every node also serves
#   django_rtm_locks-VERSION*                  the wheel and the sdist of the Django package
#   rtm-locks-sbom.json                        the bill of materials, in CycloneDX format, with the libraries that other libraries embed;
#                                              the jar contains it too, and the archive has one that adds the runtime
#   rtm-locks-VERSION-sources.tar.gz           the sources, from which all other files are built
#   SHA256SUMS                                 the checksums, for `sha256sum --check`
#
# The same commit and the same tools give the same checksums, except for the archive, whose AOT caches come from a training run.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

commit=${1:-HEAD}
python=${PYTHON:-python3}
result=$PWD/target/dist
version=$(git show "$commit:package.json" | sed -n 's/^  "version": "\(.*\)",$/\1/p')

# The archive embeds the JDK that builds it, so that JDK must have the current security fixes. Raise this with each update of OpenJDK.
oldest=25.0.5.1
java=$(mvn --batch-mode --version | sed -n 's/.*Java version: \([0-9.]*\).*/\1/p')
if [ "${java%%.*}" != "${oldest%%.*}" ] || ! printf '%s\n' "$oldest" "$java" | sort --version-sort --check=quiet; then
  echo "Maven runs on Java $java. Set JAVA_HOME to Java $oldest or a later update of it." >&2
  exit 1
fi

# Up to Python 3.11, importing setuptools after pip fails, so this only reads their versions.
if ! "$python" -c 'from importlib.metadata import version; version("pip"); assert int(version("setuptools").split(".")[0]) >= 77' \
  2> /dev/null; then
  echo "$python lacks pip or setuptools 77 or later. Install them, or set PYTHON to another Python." >&2
  exit 1
fi

# Equal sources must give equal files, whoever builds them and when.
umask 022
export LC_ALL=C.UTF-8 TZ=UTC SOURCE_DATE_EPOCH=315532802

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
dist=$work/dist
mkdir "$dist"
rm -rf "$result"

# Everything is built from the source archive, so no file of the working tree gets into a release.
git -c tar.umask=022 archive --prefix="rtm-locks-$version/" "$commit" | gzip -n > "$dist/rtm-locks-$version-sources.tar.gz"
tar -xzf "$dist/rtm-locks-$version-sources.tar.gz" -C "$work"
cd "$work/rtm-locks-$version"

mvn --batch-mode --quiet -Parchive -Dmaven.test.skip -Djavadoc.phase=verify verify
cp target/rtm-locks{.jar,-sbom.json,-"$version"-*.tar.gz} "$dist"
for name in rtm-locks-{client,testing,embedded}; do
  cp target/$name{,-sources,-javadoc}.jar "$dist"
  cp target/classes/META-INF/maven/io.rtmlocks/$name/pom.xml "$dist/$name.pom"
done
gzip -n < target/classes/sdk/rtm-locks.tar > "$dist/rtm-locks-$version.tgz"

# setuptools records times and owners in an sdist, so it is packed again. The wheel is built from the result.
sdist=django_rtm_locks-$version
cp LICENSE src/main/python
(cd src/main/python && "$python" -c 'from setuptools import build_meta; build_meta.build_sdist("../../../target")' > /dev/null)
tar -xzf "target/$sdist.tar.gz" -C "$work"
tar -c -C "$work" --sort=name --mtime=@$SOURCE_DATE_EPOCH --owner=0 --group=0 --numeric-owner "$sdist" | gzip -n > "$dist/$sdist.tar.gz"
"$python" -m pip wheel --quiet --no-index --no-deps --no-build-isolation --no-cache-dir --wheel-dir "$dist" "$dist/$sdist.tar.gz"

(cd "$dist" && sha256sum -- *) > "$work/SHA256SUMS"
mkdir -p "$result"
mv "$dist"/* "$work/SHA256SUMS" "$result"
echo "Version $version is in $result:"
cat "$result/SHA256SUMS"
