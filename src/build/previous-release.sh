#!/bin/sh
# Builds the jar of the previous release from the Git history, keeps it in target, and prints its path. Prints no path in a shallow clone
# or a source archive.
set -eu
cd "$(dirname "$0")/../.."

commit=020011f4
jar=$PWD/target/releases/$commit.jar

if [ ! -f "$jar" ]; then
  if ! git cat-file -e $commit 2> /dev/null; then
    echo "WARNING: The Git history lacks the previous release ($commit), so RollingUpgradeIT can only imitate it." >&2
    exit 0
  fi
  sources=$(mktemp -d)
  trap 'rm -r "$sources"' EXIT
  git archive $commit | tar -x -C "$sources"
  (cd "$sources" && mvn -B -q -DskipTests package >&2)
  mkdir -p target/releases
  mv "$sources/target/rtm-locks.jar" "$jar"
fi
echo "$jar"
