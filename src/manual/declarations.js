// SPDX-License-Identifier: Apache-2.0
/**
 * Writes reference pages from the type declarations of the SDK and from the public classes of the Java client. Each declaration and each
 * of its members gets a heading, its signature, and the text of its comment. Java is read by the indentation that its formatter enforces.
 */
import { inheritedMembersOf } from "./inheritance.js";
import { linkBetween } from "./layout.js";
import { INHERITED_COLUMN, codeBlock, slugOf, tableOf } from "./markdown.js";
import { readTypes } from "./typescript.js";
/** @import { LinkOfType } from "./markdown.js" */
/** @import { Declaration, Type } from "./typescript.js" */

const COMMENT = String.raw`(?:/\*\*(?<comment>(?:[^*]|\*(?!/))*)\*/\s*)?`;
const JAVA_DECLARATION = new RegExp(String.raw`^(?<indent> *)${COMMENT}(?:@.*\s+)*(?<code>public [^{;=]*)`, "gm");
/** The methods of an interface are public without saying so. */
const JAVA_ABSTRACT = /^( +)(?!public|private|return|throw)(?=[\w<>?]+ \w+\(.*\)(?: throws [\w, ]+)?;$)/gm;
/** So are its nested types. */
const JAVA_NESTED = /^( {4})(?=(?:record|interface|sealed interface) )/gm;
const JAVA_INTERFACE = /^public (?:sealed )?interface /m;
const JAVA_CONSTANT = new RegExp(String.raw`^ {4}${COMMENT}(?<code>[A-Z][A-Z_]*)(?=[,;(\n])`, "gm");

/** @param {string} text @param {RegExp} pattern */
const matchesIn = (text, pattern) => [...text.matchAll(pattern)].map(({ groups = {} }) => groups);

/** The comment without its stars. @param {string} [comment] */
const textOf = (comment = "") => comment.replace(/^ *\* ?/gm, "").trim();

/** @param {string} comment JSDoc or Javadoc, with Markdown in place of any HTML @param {string} language */
function proseOf(comment, language) {
  const [description, ...tags] = comment.replace(/\{@(?:link|code) #?((?:[^{}]|\{[^{}]*\})*)\}/g, "`$1`").split(/(?:^|\s)@(?=\w+\s)/);
  return [description, ...tags.map((tag) => {
    const [, name, text] = tag.match(/^(\w+)\s+([^]*)/) ?? [];
    if (name === "example") return codeBlock(language, [text.trim()]);
    const line = text.replace(/\s+/g, " ");
    if (name === "param") return line.replace(/^(\S+) /, "- `$1`: ");
    return name === "throws" ? line.replace(/^(\S+)/, "- Throws `$1`") : `- ${name === "return" ? "Returns" : `${name}:`} ${line}`;
  })].join("\n\n");
}

/** Links each code span that consists of a type's name. @param {string} markdown @param {LinkOfType} linkOfType */
const withLinkedTypes = (markdown, linkOfType) =>
  markdown.replace(/```[^]*?```|`([^`]*)`/g, (code, name = "") =>
    (/^[A-Z]/.test(name) && linkOfType(name) ? `[${code}](${linkOfType(name)})` : code));

/**
 * Overloads share a heading.
 * @param {(Declaration & { inherited?: string })[]} declarations `inherited` is the table of inherited members
 * @param {string} language
 * @param {LinkOfType} linkOfType
 */
const sectionsOf = (declarations, language, linkOfType) =>
  declarations.flatMap(({ name, comment, signature, inherited = "" }, i) => [
    ...(name === declarations[i - 1]?.name ? [] : [`${name.includes(".") ? "###" : "##"} \`${name}\``]),
    codeBlock(language, [signature]),
    withLinkedTypes(proseOf(comment, language), linkOfType),
    inherited,
  ]);

/**
 * @param {Map<string, string>} sources the text of each `.d.ts` file, by its path
 * @returns {{ file: string, sections: string[], linkOfType: LinkOfType }[]} blocks of Markdown, with links relative to the file
 */
export function typeReference(sources) {
  const { types, find } = readTypes(sources);
  return [...sources.keys()].map((file) => {
    /** @param {Type} type @param {string} [heading] */
    const linkTo = (type, heading = type.name) => `${type.file === file ? "" : linkBetween(file, type.file)}#${slugOf(heading)}`;
    /** @type {LinkOfType} */
    const linkOfType = (name) => {
      const type = find(name, file);
      return type && linkTo(type);
    };
    /** @param {import("./inheritance.js").Member} member */
    const rowOf = ({ name, comment, owner, isOptional, isMethod }) => [
      `[\`${name}${isOptional ? "?" : ""}${isMethod ? "()" : ""}\`](${linkTo(owner, `${owner.name}.${name}`)})`,
      `[\`${owner.name}\`](${linkTo(owner)})`,
      proseOf(textOf(comment), "ts").split(/\n\n|\n- /)[0],
    ];
    const declarations = types.filter((type) => type.file === file).flatMap((type) => [
      { ...type, inherited: tableOf([INHERITED_COLUMN, "from", "meaning"], inheritedMembersOf(type, find).map(rowOf)) },
      ...type.members.map((member) => ({ ...member, name: `${type.name}.${member.name}` })),
    ]).map((declaration) => ({ ...declaration, comment: textOf(declaration.comment) }));
    return { file, sections: sectionsOf(declarations, "ts", linkOfType), linkOfType };
  });
}

/** @param {string} [comment] */
const markdownOfJavadoc = (comment) =>
  textOf(comment)
    .replace(/<pre>\{@code\n([^]*?)\n\}<\/pre>/g, (_, code) => codeBlock("java", [code]))
    .replace(/\{@linkplain \S+\s+([^}]*)\}/g, "$1")
    .replace(/<\/?h\d>/g, "**")
    .replace(/ *<li>/g, "- ")
    .replace(/<\/?(?:p|ul|ol|li|b|em)>/g, "");

/**
 * @param {string} source the text of a Java file
 * @param {(name: string) => string} sourceOf the text of another class of the same package, or ""
 * @returns {Declaration[]} the class and its members, with those of a superclass in its package; none if the class is not public
 */
export function javaDeclarations(source, sourceOf) {
  const explicit = JAVA_INTERFACE.test(source) ? source.replace(JAVA_NESTED, "$1public ") : source;
  const [type, ...members] = matchesIn(explicit.replace(JAVA_ABSTRACT, "$1public "), JAVA_DECLARATION);
  if (type?.indent !== "") return [];
  const nameIn = (/** @type {string} */ code) => code.match(/(?:class|interface|enum|record) (\w+)|(\w+)\s*(?:\(|$)/)?.findLast(Boolean);
  const constants = / enum /.test(type.code) ? matchesIn(source, JAVA_CONSTANT) : [];
  const [, superclass] = type.code.match(/ extends (\w+)/) ?? [];
  const inherited = matchesIn(superclass ? sourceOf(superclass) : "", JAVA_DECLARATION)
    .filter(({ indent, code }) => indent && !code.includes(" abstract "));
  return [type, ...constants, ...members, ...inherited].map(({ comment, code }, i) => ({
    name: i ? `${nameIn(type.code)}.${nameIn(code)}` : `${nameIn(code)}`,
    comment: markdownOfJavadoc(comment),
    signature: code.trim().replace(/\n {8}/g, "\n"),
  }));
}

/** @param {Declaration[]} declarations of all classes @returns {{ sections: string[], linkOfType: LinkOfType }} */
export function javaReference(declarations) {
  const types = declarations.filter(({ signature }) => / (class|interface|enum|record) /.test(signature));
  /** A name that several nested types share gets no link. @type {LinkOfType} */
  const linkOfType = (name) => {
    const found = types.filter((type) => `.${type.name}`.endsWith(`.${name}`));
    return found.length === 1 ? `#${slugOf(found[0].name)}` : undefined;
  };
  return { sections: sectionsOf(declarations, "java", linkOfType), linkOfType };
}
