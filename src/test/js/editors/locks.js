// SPDX-License-Identifier: Apache-2.0
/** @format */
import RTM from "rtm-locks";

const query = new URLSearchParams(location.search);

export const rtm = new RTM({ url: `ws://127.0.0.1:${query.get("port")}/rtm`, userId: query.get("user") });
