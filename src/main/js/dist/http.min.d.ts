// SPDX-License-Identifier: Apache-2.0

/** The types of `../http.js` for CommonJS. */
import type * as Module from "../http.js" with { "resolution-mode": "import" };

export declare const HttpSocket: typeof Module.HttpSocket;
