// SPDX-License-Identifier: Apache-2.0
/**
 * Compares a request with what the node has stated in its reply to the login. This happens before each attempt, because the client may have
 * moved to another node.
 * @format
 */
import { FAILED, STORAGE_TOO_LARGE, UNAVAILABLE, refusal } from "../base/errors.js";
import { operationOf, utf8Length } from "../base/request-rules.js";
/** @import { WireLoginReply } from "../base/internal.js" */
/** @import { Request } from "./requests.js" */

const UTF8_BYTES_PER_CHARACTER_MAX = 3;
/** @type {Record<string, string>} */
const NEW_FIELDS = { removeLock: "fencingToken", revokeLock: "fencingToken", setLock: "moderated", getLock: "whole" };

/** The node would close the connection. @param {Request} request @param {number} bytesMax */
function objectionToSize({ op, text }, bytesMax) {
  if (UTF8_BYTES_PER_CHARACTER_MAX * text.length <= bytesMax) return undefined;
  const bytes = utf8Length(text);
  if (bytes <= bytesMax) return undefined;
  const writesStorage = op.endsWith("ChannelMetadata") || op === "commitLock";
  const reason = `the request has ${bytes} bytes, but http.frameBytesMax allows ${bytesMax}`;
  return refusal(operationOf(op), writesStorage ? STORAGE_TOO_LARGE : FAILED, reason);
}

/** The part of a request that a node without `guardsRemovals` would ignore or not know. @param {Request} request */
function noveltyOf({ op, fields }) {
  if (/Waiter$|Channel$/.test(op)) return op;
  const field = NEW_FIELDS[op];
  return Object(fields)[field] === undefined ? undefined : `the '${field}' of ${op}`;
}

/**
 * The error for a request that must not be sent to this node, if there is one.
 * @param {Request} request
 * @param {WireLoginReply} node
 */
export function objectionTo(request, { guardsRemovals, frameBytesMax = Infinity }) {
  const { op } = request;
  const novelty = !guardsRemovals && noveltyOf(request);
  if (novelty) {
    const reason = `this node runs an earlier release, which does not support ${novelty}: upgrade the service`;
    return refusal(operationOf(op), UNAVAILABLE, reason, "UPGRADING");
  }
  return objectionToSize(request, frameBytesMax);
}
