// SPDX-License-Identifier: Apache-2.0
/**
 * Reads `.d.ts` files with the TypeScript compiler.
 * @format
 */
import { posix } from "node:path";
import * as ts from "typescript-7/ast";
import { API } from "typescript-7/sync";

/**
 * @typedef {{ name: string, comment: string, signature: string }} Declaration its comment is the JSDoc between the delimiters
 * @typedef {Declaration & { isOptional: boolean, isMethod: boolean }} MemberDeclaration
 *
 * @typedef {object} Reference a type as another one refers to it
 * @property {string} name
 * @property {Reference} [of] its first type argument
 * @property {string[]} keys the strings in its second type argument, as in `Pick<T, "a" | "b">`
 *
 * @typedef {Declaration & { file: string, members: MemberDeclaration[], bases: Reference[] }} Type a top-level declaration. Its bases are
 *   the types that it extends, or that an alias combines.
 *
 * @typedef {(name: string, file: string) => Type | undefined} FindType the type that a name refers to in a file
 */

/** @param {ts.Node} node */
function commentOf(node) {
  const { text } = node.getSourceFile();
  const comment = ts.getLeadingCommentRanges(text, node.pos)?.findLast(({ pos }) => text.startsWith("/**", pos));
  return comment ? text.slice(comment.pos + "/**".length, comment.end - "*/".length) : "";
}

/** @param {ts.Node} node @returns {string} */
function nameOf(node) {
  if (ts.isVariableStatement(node)) return nameOf(node.declarationList.declarations[0]);
  if (ts.isConstructorDeclaration(node)) return "constructor";
  if (ts.isCallSignatureDeclaration(node)) return "()";
  if (ts.isIndexSignatureDeclaration(node)) return `[${node.parameters[0].getText()}]`;
  return /** @type {{ name?: ts.Node }} */ (node).name?.getText() ?? "";
}

/** @param {ts.Node} node @returns {MemberDeclaration} */
function memberOf(node) {
  const { character: column } = node.getSourceFile().getLineAndCharacterOfPosition(node.getStart());
  return {
    name: nameOf(node),
    comment: commentOf(node),
    signature: node.getText().replaceAll(`\n${" ".repeat(column)}`, "\n"),
    isOptional: /** @type {{ postfixToken?: ts.Node }} */ (node).postfixToken?.kind === ts.SyntaxKind.QuestionToken,
    isMethod: ts.isMethodSignatureDeclaration(node) || ts.isMethodDeclaration(node) || ts.isConstructorDeclaration(node),
  };
}

/** @param {ts.Node | undefined} node @returns {string[]} */
function stringsIn(node) {
  if (node && ts.isUnionTypeNode(node)) return node.types.flatMap(stringsIn);
  return node && ts.isLiteralTypeNode(node) && ts.isStringLiteral(node.literal) ? [node.literal.text] : [];
}

/** @param {ts.Node} node @returns {Reference[]} none for a union or a literal */
function referencesIn(node) {
  if (ts.isIntersectionTypeNode(node)) return node.types.flatMap(referencesIn);
  if (!ts.isTypeReferenceNode(node) && !ts.isExpressionWithTypeArguments(node)) return [];
  const name = ts.isTypeReferenceNode(node) ? node.typeName : node.expression;
  const [first, second] = node.typeArguments ?? [];
  return [{ name: name.getText(), of: first && referencesIn(first)[0], keys: stringsIn(second) }];
}

/** @param {ts.Statement} node @param {string} file @returns {Type} */
function typeOf(node, file) {
  const type = { name: nameOf(node), comment: commentOf(node), signature: node.getText(), file, members: [], bases: [] };
  if (ts.isTypeAliasDeclaration(node)) return { ...type, bases: referencesIn(node.type) };
  if (!ts.isInterfaceDeclaration(node) && !ts.isClassDeclaration(node)) return type;

  const extended = node.heritageClauses?.find(({ token }) => token === ts.SyntaxKind.ExtendsKeyword)?.types ?? [];
  const members = [...node.members].map(memberOf);
  const head = node.getSourceFile().text.slice(node.getStart(), node.members.pos - "{".length);
  return { ...type, signature: members.length ? head.trimEnd() : type.signature, members, bases: [...extended].flatMap(referencesIn) };
}

/**
 * The SDK's default exports are imported under their own names.
 * @param {ts.ImportDeclaration} node
 * @param {string} importer
 * @returns {{ alias: string, name: string, file: string }[]}
 */
function importsOf({ importClause, moduleSpecifier }, importer) {
  const module = /** @type {ts.StringLiteral} */ (moduleSpecifier).text;
  const file = posix.join(posix.dirname(importer), module.replace(/\.js$/, ".d.ts"));
  const { name, namedBindings } = importClause ?? {};
  const named = namedBindings && ts.isNamedImports(namedBindings) ? namedBindings.elements : [];
  return [
    ...(name ? [{ alias: name.text, name: name.text, file }] : []),
    ...named.map(({ name, propertyName }) => ({ alias: name.text, name: (propertyName ?? name).text, file })),
  ];
}

/** @param {API} compiler @param {string} file @param {string} text */
function readFile(compiler, file, text) {
  using parsed = compiler.createSourceFile(file, text);
  const statements = [...parsed.sourceFile.statements];
  const declarations = statements.filter((node) => !ts.isImportDeclaration(node) && !ts.isExportDeclaration(node));
  return {
    types: declarations.map((node) => typeOf(node, file)),
    imports: statements.filter(ts.isImportDeclaration).flatMap((node) => importsOf(node, file)),
  };
}

/**
 * @param {Map<string, string>} sources the text of each `.d.ts` file, by its path
 * @returns {{ types: Type[], find: FindType }}
 */
export function readTypes(sources) {
  using compiler = new API();
  const files = new Map([...sources].map(([file, text]) => [file, readFile(compiler, file, text)]));

  /** @type {FindType} */
  function find(name, file) {
    const { types = [], imports = [] } = files.get(file) ?? {};
    const imported = imports.find(({ alias }) => alias === name);
    return imported ? find(imported.name, imported.file) : types.find((type) => type.name === name);
  }

  return { types: [...files.values()].flatMap(({ types }) => types), find };
}
