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

/** The node would close the connection. @param {Request} request @param {number} bytesMax */
function objectionToSize({ op, text }, bytesMax) {
  if (UTF8_BYTES_PER_CHARACTER_MAX * text.length <= bytesMax) return undefined;
  const bytes = utf8Length(text);
  if (bytes <= bytesMax) return undefined;
  const writesStorage = op.endsWith("ChannelMetadata") || op === "commitLock";
  const reason = `the request has ${bytes} bytes, but http.frameBytesMax allows ${bytesMax}`;
  return refusal(operationOf(op), writesStorage ? STORAGE_TOO_LARGE : FAILED, reason);
}

/**
 * The error for a request that must not be sent to this node, if there is one.
 * @param {Request} request
 * @param {WireLoginReply} node
 */
export function objectionTo(request, { guardsRemovals, frameBytesMax = Infinity }) {
  const { op, fields } = request;
  const isGuardedRemoval = (op === "removeLock" || op === "revokeLock") && fields.fencingToken !== undefined;
  if (isGuardedRemoval && !guardsRemovals) {
    const reason = `this node runs an earlier release, which would ignore the 'fencingToken' of ${op}: upgrade the service`;
    return refusal(operationOf(op), UNAVAILABLE, reason, "UPGRADING");
  }
  return objectionToSize(request, frameBytesMax);
}
