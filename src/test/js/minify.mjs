// SPDX-License-Identifier: Apache-2.0
// node minify.mjs FOLDER INPUT OUTPUT: minifies a script with the Terser in FOLDER, and its source map INPUT.map with it.
import { readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, join, resolve } from "node:path";

/**
 * Names of properties that only the SDK's own modules see: no app, browser or service does. The compressed bundle keeps its limit only
 * with short ones. A name that is missing here costs a few bytes and breaks nothing.
 */
const INTERNAL = `
  abandon acquireInTurn askShard awayUntil backoff base beLoggedIn canRenewToken check checkGrants claim confirm connection controller
  deadline deadlineMs drop emit endedTokens endings enter fields firstSent forget giveBack grants hold hooks inherit inherited isAbandoned
  isBusy isDoubted isHolding isLeaving isLeft isOff isOver isPatient isReleasing isReplaced isRunning isSamePage isShared isTokenFresh
  isUnproven isUrgent leave leavePlace listeners localQueue lockApi loginFrame lose loseAll matching missingIn modules mustArrive
  needingProof nextId onBack onHidden onLogin onMessage onNewSession onProof onReleased onReplaced onReply onResume onSentAway onState
  passOn pause promise releasedToken releaseUnshared renewAll renumber requests sends sentAt start startedAt storedSession takeBack
  takeUpAgain timer tokenListeners transmit turn unshare urls validMs waitMs wish
`.trim().split(/\s+/);

const seen = ["src/main/js/rtm-locks.d.ts", "src/docs/asyncapi.yaml"].map((file) => readFileSync(file, "utf8")).join();
const wrong = INTERNAL.filter((name) => new RegExp(`(^|[{;,(]) *${name}[?]?[:<(]`, "m").test(seen));
if (wrong.length) throw new Error(`${wrong}: a name that apps or the service use cannot be shortened`);

const [folder, input, output] = process.argv.slice(2);
const { minify } = createRequire(join(resolve(folder), "index.js"))("terser");

const options = {
  ecma: 2022,
  // The SDK changes no built-in object, which is all that `unsafe` asks for.
  compress: { ecma: 2022, passes: 3, hoist_funs: true, unsafe: true, unsafe_arrows: true },
  // Without `builtins`, Terser leaves the names that some object of a browser has as well, such as `promise`.
  mangle: { properties: { builtins: true, regex: new RegExp(`^(${INTERNAL.join("|")})$`) } },
  sourceMap: { content: readFileSync(`${input}.map`, "utf8"), url: `${basename(output)}.map` },
};
const { code, map } = await minify(readFileSync(input, "utf8"), options);
writeFileSync(output, code);
writeFileSync(`${output}.map`, map);
