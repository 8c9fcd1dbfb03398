// SPDX-License-Identifier: Apache-2.0
/**
 * Finds the members that a type of the SDK gets from other types. It follows `extends`, aliases, intersections, `Pick`, `Omit` and
 * `Partial`. Unions contribute no members, and neither do types from outside the SDK, such as `HTMLElement`.
 */
/** @import { FindType, MemberDeclaration, Reference, Type } from "./typescript.js" */

/** @typedef {MemberDeclaration & { owner: Type }} Member `owner` is the type that declares it */

/** @param {Reference} reference such as `Omit<OwnerState, "status">` @param {string} file @param {FindType} find @returns {Member[]} */
function membersOf({ name, of, keys }, file, find) {
  if (of && name === "Partial") return membersOf(of, file, find).map((member) => ({ ...member, isOptional: true }));
  if (of && name === "Pick") return membersOf(of, file, find).filter((member) => keys.includes(member.name));
  if (of && name === "Omit") return membersOf(of, file, find).filter((member) => !keys.includes(member.name));
  const owner = find(name, file);
  return owner ? [...owner.members.map((member) => ({ ...member, owner })), ...inheritedMembersOf(owner, find)] : [];
}

/** Lists each name once, and leaves out the members that the type redeclares. @param {Type} type @param {FindType} find */
export function inheritedMembersOf(type, find) {
  const ownNames = type.members.map(({ name }) => name);
  return type.bases
    .flatMap((base) => membersOf(base, type.file, find))
    .filter(({ name }, i, all) => !ownNames.includes(name) && all.findIndex((other) => other.name === name) === i);
}
