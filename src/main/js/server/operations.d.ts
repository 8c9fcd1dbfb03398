// SPDX-License-Identifier: Apache-2.0
/** Derives the options and the result of each call of the HTTP API from the generated types. */
import type { ChannelType, Name } from "../rtm-locks.js";
import type { operations } from "./openapi.js";

type JsonIn<Message> = Message extends { content: { "application/json": infer Body } } ? Body : never;
type IfAny<Part> = [NonNullable<Part>] extends [never] ? unknown : NonNullable<Part>;

type WithNames<Fields> = {
  [Key in keyof Fields]:
    | Fields[Key]
    | (Key extends "channel" | "lockName" | "lock" | "userId" | "owner" | "for" ? Name : never)
    | (Key extends "lockNames" | "name" ? readonly Name[] : never)
    | (Key extends "channelType" ? ChannelType : never);
};

/** The fields of an operation's path, query and body. */
export type FieldsOf<Operation extends keyof operations> = WithNames<
  operations[Operation]["parameters"]["path"] &
    IfAny<operations[Operation]["parameters"]["query"]> &
    IfAny<JsonIn<operations[Operation]["requestBody"]>>
>;

/** The body of an operation's successful response. */
export type ResultOf<Operation extends keyof operations> = JsonIn<
  operations[Operation]["responses"][keyof operations[Operation]["responses"] & (200 | 201)]
>;
