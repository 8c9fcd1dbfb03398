// SPDX-License-Identifier: Apache-2.0
/**
 * A client process in Node.js, for one of four interfaces.
 * @format
 */
import { adminOperations } from "./admin.js";
import { serve } from "./agent.js";
import { commandOperations } from "./commands.js";
import { httpOperations } from "./http.js";
import { sdkOperations } from "./sdk.js";

const HTTP_CALLS_AT_ONCE = 8;

const [name, controlUrl, socketUrl, httpUrl, managementUrl, jar] = process.argv.slice(2);
const heap = () => process.memoryUsage().heapUsed;

if (name === "Node.js") await serve(controlUrl, await sdkOperations(socketUrl), heap);
if (name === "HTTP") await serve(controlUrl, httpOperations(httpUrl), heap, HTTP_CALLS_AT_ONCE);
if (name === "admin") await serve(controlUrl, adminOperations(managementUrl), heap, HTTP_CALLS_AT_ONCE);
if (name === "command") await serve(controlUrl, commandOperations(jar, socketUrl, managementUrl), () => 0, 1);
