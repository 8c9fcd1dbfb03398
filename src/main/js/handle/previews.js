// SPDX-License-Identifier: Apache-2.0
/** Previews the stored value for a handle that waits, once for each position that it has in the queue. */
/** @import { HandleOptions } from "../rtm-locks.js" */

/**
 * @param {(isWanted: () => boolean) => Promise<void>} preview calls the app's `preview`, and shows the result if it is still wanted
 * @param {{ options: () => HandleOptions, onError: (error: Error) => void, onChange: () => void }} handle
 */
export function createPreviews(preview, { options, onError, onChange }) {
  /** The latest preview of this wait. The results of earlier ones are ignored. @type {{ position: number } | undefined} */
  let latest;

  return {
    /** @param {number | undefined} position in the queue, or `undefined` if the handle is not waiting */
    update(position) {
      if (position === undefined) return void (latest = undefined);
      if (!options().preview || !options().load || latest?.position === position) return;
      const started = (latest = { position });
      const isWanted = () => latest === started;
      preview(isWanted).catch((error) => isWanted() && onError(error)).then(onChange);
    },
  };
}
