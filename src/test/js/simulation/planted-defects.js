// SPDX-License-Identifier: Apache-2.0

/**
 * Defects for the mutation tests. Each one wraps the SDK and tampers with what it exchanges with its page: frames, clocks, timers,
 * storage or options. To a simulation, the result looks like an SDK with a bug. Frames are changed on WebSockets only.
 *
 * @typedef {(browser: Record<string, any>) => any} Sdk like `sdkOfPage`, gives the class `RTM` of a page with these globals
 * @typedef {(Sdk: Sdk) => Sdk} Defect
 * @typedef {(frame: Record<string, any>) => Record<string, any> | undefined} FrameChange returns `undefined` to drop the frame
 */

/**
 * @param {(browser: Record<string, any>) => Record<string, any>} replace returns the globals to replace in a page
 * @returns {Defect}
 */
export const inBrowser = (replace) => (Sdk) => (browser) => Sdk({ ...browser, ...replace(browser) });

/**
 * @param {(RTM: any, browser: Record<string, any>) => any} extend returns a subclass of a page's `RTM`
 * @returns {Defect}
 */
export const inClient = (extend) => (Sdk) => (browser) => extend(Sdk(browser), browser);

/**
 * @param {(options: Record<string, any>) => Record<string, any>} replace returns the options to replace in a client
 * @returns {Defect}
 */
export const inOptions = (replace) =>
  inClient((RTM) => class extends RTM {
    constructor(options) {
      super({ ...options, ...replace(options) });
    }
  });

/**
 * @param {(options: Record<string, any>) => Record<string, any>} replace returns the options to replace in a handle
 * @returns {Defect}
 */
export const inHandles = (replace) =>
  inClient((RTM) => {
    const { lockHandle } = RTM;
    const changed = (options) => options && { ...options, ...replace(options) };
    RTM.lockHandle = (rtm, options) => {
      const handle = lockHandle(rtm, changed(options));
      const { update } = handle;
      return Object.assign(handle, { update: (next) => update(changed(next)) });
    };
    return RTM;
  });

/**
 * @param {() => { sent?: FrameChange, received?: FrameChange }} changesOfClient called once for each client
 * @returns {Defect}
 */
export const inFrames = (changesOfClient) =>
  inOptions(({ WebSocket }) => {
    const { sent = (frame) => frame, received = (frame) => frame } = changesOfClient();
    const pass = (change, text, next) => {
      const frame = change(JSON.parse(text));
      if (frame) next(JSON.stringify(frame));
    };
    return {
      WebSocket: class extends WebSocket {
        #listener;

        send(text) {
          pass(sent, text, (changed) => super.send(changed));
        }

        get onmessage() {
          return ({ data }) => pass(received, data, (changed) => this.#listener?.({ data: changed }));
        }

        set onmessage(listener) {
          this.#listener = listener;
        }
      },
    };
  });

/** @param {FrameChange} sent */
export const sending = (sent) => inFrames(() => ({ sent }));

/** @param {FrameChange} received */
export const receiving = (received) => inFrames(() => ({ received }));

/**
 * Removes a field, at any depth.
 * @param {string} field
 * @returns {FrameChange}
 */
export const without = (field) => (frame) => JSON.parse(JSON.stringify(frame, (key, value) => (key === field ? undefined : value)));

/**
 * Drops the frames that match.
 * @param {(frame: Record<string, any>) => boolean} matches
 * @returns {FrameChange}
 */
export const dropping = (matches) => (frame) => (matches(frame) ? undefined : frame);

/** @param {number} factor by which every timeout is multiplied */
export const scaledTimeouts = (factor) =>
  inBrowser(({ setTimeout }) => ({ setTimeout: (run, ms = 0, ...args) => setTimeout(run, ms * factor, ...args) }));
