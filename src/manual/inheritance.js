// SPDX-License-Identifier: Apache-2.0
/**
 * Finds the members that a type of the SDK gets from other types. It follows `extends`, aliases, intersections, `Pick`, `Omit` and
 * `Partial`. Unions contribute no members, and neither do types from outside the SDK, such as `HTMLElement`.
 */
/** @import { Declaration, Type } from "./declarations.js" */

/**
 * @typedef {{ name: string, declaration: Declaration, owner: Type, isOptional: boolean }} Member `owner` is the type that declares it
 * @typedef {(name: string, file: string) => Type | undefined} FindType the type that a name refers to in a file
 */

/** Splits the code wherever the separator is outside all brackets. @param {string} code @param {string} separator */
function split(code, separator) {
  const parts = [""];
  let depth = 0;
  for (const token of code.match(/=>|"[^"]*"|\w+|[^]/g) ?? []) {
    if ("<({[".includes(token)) depth++;
    if (">)}]".includes(token)) depth--;
    if (token === separator && depth === 0) parts.push("");
    else parts[parts.length - 1] += token;
  }
  return parts.map((part) => part.trim());
}

/** The type expressions that a type extends, or that an alias combines. @param {Type} type */
function basesOf({ signature }) {
  const [, aliased] = split(signature.replace(/;$/, ""), "=");
  if (aliased) return split(aliased, "|").length > 1 ? [] : split(aliased, "&");
  return split(signature.replace(/\{\}$/, ""), "extends").slice(1).flatMap((bases) => split(bases, ","));
}

/** @param {Type} owner @returns {Member[]} */
const ownMembersOf = (owner) =>
  owner.members.map((declaration) => {
    const name = declaration.name.slice(owner.name.length + 1);
    return { name, declaration, owner, isOptional: /^[\w ]+\?/.test(declaration.signature) };
  });

/** @param {string} expression such as `Omit<OwnerState, "status">` @param {string} file @param {FindType} find @returns {Member[]} */
function membersOf(expression, file, find) {
  const [, name = "", typeArguments = ""] = expression.match(/^(\w+)(?:<([^]*)>)?$/) ?? [];
  const [base, keys] = split(typeArguments, ",");
  if (name === "Partial") return membersOf(base, file, find).map((member) => ({ ...member, isOptional: true }));
  if (name === "Pick") return membersOf(base, file, find).filter((member) => keys.includes(`"${member.name}"`));
  if (name === "Omit") return membersOf(base, file, find).filter((member) => !keys.includes(`"${member.name}"`));
  const type = find(name, file);
  return type ? [...ownMembersOf(type), ...inheritedMembersOf(type, find)] : [];
}

/** Lists each name once, and leaves out the members that the type redeclares. @param {Type} type @param {FindType} find */
export function inheritedMembersOf(type, find) {
  const ownNames = ownMembersOf(type).map(({ name }) => name);
  return basesOf(type)
    .flatMap((base) => membersOf(base, type.file, find))
    .filter(({ name }, i, all) => !ownNames.includes(name) && all.findIndex((other) => other.name === name) === i);
}
