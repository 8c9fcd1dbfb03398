// SPDX-License-Identifier: Apache-2.0
/**
 * Code that several parts of the service share. It is all in sub-packages:
 *
 * <ul>
 *   <li>{@code text} reads the text files that users supply.
 *   <li>{@code time} has the clocks and timers.
 *   <li>{@code tls} reads or derives certificates and keys.
 *   <li>{@code reload} reloads certificates, keys and secrets while a node runs.
 *   <li>{@code outbound} is the HTTP client for webhooks, identity providers and the command line.
 * </ul>
 */
package io.rtmlocks.support;
