// SPDX-License-Identifier: Apache-2.0
/** Close codes (reference/errors.md). */

export const NORMAL = 1000;
export const GOING_AWAY = 1001;
export const BROKEN = 1006;
export const TOO_LARGE = 1009;
export const OVERLOADED = 1013;
export const COMES_BACK = 4000;
/** The user has left the page. The service releases its locks after `leaveGraceMs`, unless the next page resumes the session first. */
export const PAGE_LEFT = 4001;
export const BAD_FRAMES = 4400;
export const TOKEN_EXPIRED = 4401;
export const ORIGIN_REFUSED = 4403;
export const TAKEN_OVER = 4409;
export const RATE_IGNORED = 4429;
