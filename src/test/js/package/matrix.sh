#!/usr/bin/env bash
# Installs the SDK's package from a running node into one small app for each tool, and lets each app take a lock. Needs Node, npm and a
# network; what it installs is in a temporary folder.
#
#   java -jar target/rtm-locks.jar dev &
#   src/test/js/package/matrix.sh http://localhost:8080              all
#   src/test/js/package/matrix.sh http://localhost:8080 vite jest    some
set -euo pipefail
node=${1:?the address of a node, such as http://localhost:8080}
shift
programs=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
apps=$(mktemp -d)
trap 'rm -rf "$apps"' EXIT
export URL=${node/#http/ws}/rtm NEXT_TELEMETRY_DISABLED=1 CI=true

# Makes an app with these packages beside the SDK, and goes there.
app() {
  mkdir "$apps/$tool" && cd "$apps/$tool"
  echo '{"private": true}' > package.json
  curl -fsSO "$node/sdk/rtm-locks.tgz"
  npm install --silent --no-audit --no-fund ./rtm-locks.tgz ws@8 "$@"
  cp "$programs"/lock.* .
}

# Runs a program, which prints true when it had its lock.
takes_lock() { [ "$(node "$@" "$URL")" = true ]; }

nodejs() { app; takes_lock lock.cjs && takes_lock lock.mjs; }

esbuild() {
  app esbuild
  npx esbuild lock.mjs --bundle --format=esm --outfile=out.mjs --log-level=error && takes_lock out.mjs
  npx esbuild lock.cjs --bundle --outfile=out.cjs --log-level=error && takes_lock out.cjs
}

webpack() {
  app webpack@5 webpack-cli
  npx webpack --mode production --entry ./lock.mjs --output-filename out.cjs > log || { cat log; return 1; }
  takes_lock dist/out.cjs
}

vite() {
  app vite
  echo 'export default { build: { target: "esnext", modulePreload: false, rollupOptions: { input: "lock.mjs",
    output: { entryFileNames: "out.mjs" } } } }' > vite.config.mjs
  npx vite build --logLevel error && takes_lock dist/out.mjs
}

vitest() {
  app vitest
  cat > lock.test.mjs << 'END'
import { expect, test } from "vitest";
import RTM from "rtm-locks";
import WebSocket from "ws";
test("takes a lock", async () => {
  const rtm = new RTM({ url: process.env.URL, userId: "vitest", WebSocket });
  await rtm.login();
  expect(await rtm.lock.withLock({ channel: "c", lockName: "l", create: true }, () => "mine")).toBe("mine");
  await rtm.logout();
});
END
  cp "$programs/testing.cjs" .
  cat > testing.test.mjs << 'END'
import { expect, test, vi } from "vitest";
import { LockService } from "rtm-locks/testing";
import testing from "./testing.cjs";
testing({ LockService, expect, test, tool: vi });
END
  npx vitest run > log 2>&1 || { cat log; return 1; }
}

jest() {
  app jest
  cat > lock.test.js << 'END'
const RTM = require("rtm-locks");
test("takes a lock", async () => {
  const rtm = new RTM({ url: process.env.URL, userId: "jest", WebSocket: require("ws") });
  await rtm.login();
  expect(await rtm.lock.withLock({ channel: "c", lockName: "l", create: true }, () => "mine")).toBe("mine");
  await rtm.logout();
});
END
  cp "$programs/testing.cjs" .
  echo 'require("./testing.cjs")({ ...require("rtm-locks/testing"), expect, test, tool: jest });' > testing.test.js
  npx jest > log 2>&1 || { cat log; return 1; }
}

# A server component takes the lock while the page is built; a client component is bundled with the SDK.
next() {
  app next react react-dom
  mkdir app
  echo 'export default ({ children }) => <html><body>{children}</body></html>;' > app/layout.jsx
  cat > app/client.jsx << 'END'
"use client";
import { useState } from "react";
import RTM from "rtm-locks";
export default () => {
  const [rtm] = useState(() => new RTM({ url: "/rtm", userId: "next" }));
  return <p>{rtm.linkState}</p>;
};
END
  cat > app/page.jsx << 'END'
import RTM from "rtm-locks";
import WebSocket from "ws";
import Client from "./client";
export default async function Page() {
  const rtm = new RTM({ url: process.env.URL, userId: "next", WebSocket });
  await rtm.login();
  const text = await rtm.lock.withLock({ channel: "c", lockName: "l", create: true }, () => "locked");
  await rtm.logout();
  return <main>{text}<Client /></main>;
}
END
  npx next build > log 2>&1 || { cat log; return 1; }
  grep -q 'locked.*IDLE' .next/server/app/index.html
}

failed=0
for tool in "${@:-nodejs esbuild webpack vite vitest jest next}"; do
  for tool in $tool; do
    if (set -e; "$tool"); then echo "$tool: works"; else echo "$tool: FAILED"; failed=1; fi
  done
done
exit $failed
