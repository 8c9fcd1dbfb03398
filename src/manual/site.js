// SPDX-License-Identifier: Apache-2.0
/**
 * The three books as a node serves them. Pages keep their names, so a link between two of them is the same there and in a repository
 * browser.
 *
 * | a link to | becomes |
 * | --- | --- |
 * | a page or an image | a link to it |
 * | the source of a generated page (reference.js) | a link to that page |
 * | another file in `conf` or `src` | a link to a copy as plain text |
 * | anything else in the repository | its label |
 */
import { posix } from "node:path";
import { layOut, linkBetween } from "./layout.js";
import { listedLinksIn, render } from "./markdown.js";
import { referencePages } from "./reference.js";
import { createIndex } from "./search.js";

/**
 * @typedef {object} Repository paths are relative to its root
 * @property {(folder: string) => string[]} list the files below a folder, relative to it and sorted
 * @property {(path: string) => boolean} isFile
 * @property {(path: string) => string} read
 *
 * @typedef {{ path: string, title: string, html: string, sections: import("./markdown.js").Section[] }} Page
 */

const DOCS = "src/docs";
const INDEX_PAGE = "README.md";
/** By the path of its index page. A page belongs to the last book whose folder it is in. */
const BOOKS = { [INDEX_PAGE]: "Manual", "protocol/README.md": "Protocol", "internals/README.md": "For contributors" };
/** The list of entry points on this page continues the manual's sidebar. */
const SDK_PAGE = "reference/sdk.md";
/** A node serves this page at any address that it does not know, and replaces `{root}` with the relative path to the demo. */
const NOT_FOUND = {
  path: "not-found.html",
  title: "Page not found",
  html: `<h1>Page not found</h1>
<p>There is no page at this address. Search the manual above, or go to its <a href="README.md">first page</a> or the
<a href="../">demo</a>.</p>
`,
  sections: [],
};

const withoutAnchor = (/** @type {string} */ href) => href.replace(/#.*/, "");

const bookOf = (/** @type {string} */ path) => Object.keys(BOOKS).findLast((index) => path.startsWith(index.replace(INDEX_PAGE, "")));

/**
 * @param {Repository} repository
 * @returns {{ texts: Map<string, string>, copies: Map<string, string> }} by path in the manual: a file's text, or its source's path
 */
export function createSite(repository) {
  /** @type {import("./reference.js").PageSource[]} */
  const written = repository.list(DOCS).filter((path) => path.endsWith(".md"))
    .map((path) => ({ path, markdown: repository.read(`${DOCS}/${path}`), anchors: new Map([[`${DOCS}/${path}`, ""]]) }));
  const sources = [...written, ...referencePages(repository)];
  /** @type {Map<string, string>} */
  const copies = new Map();

  /**
   * Where the manual has the file that a link names. A generated page links to a copy of its own source.
   * @param {string} from the file with the link
   * @param {string} href
   */
  function targetOf(from, href) {
    const file = posix.join(posix.dirname(from), withoutAnchor(href));
    const page = sources.find(({ anchors }) => anchors.has(file));
    if (page && (file !== from || file.endsWith(".md"))) return page.path + (href.replace(/^[^#]*/, "") || page.anchors.get(file));
    if (!/^(conf|src)\//.test(file) || !repository.isFile(file)) return undefined;
    const path = /\.(png|svg)$/.test(file) && file.startsWith(DOCS) ? posix.relative(DOCS, file) : `files/${file}.txt`;
    copies.set(path, file);
    return path;
  }

  /** @type {Page[]} */
  const pages = sources.map(({ path, markdown, anchors, idOf, linkOfType }) => {
    const [from] = anchors.keys();
    const resolve = (/** @type {string} */ href) => {
      if (/^(#|\w+:)/.test(href)) return href;
      const target = targetOf(from, href);
      return target && linkBetween(path, target);
    };
    const resolveType = (/** @type {string} */ name) => {
      const href = linkOfType?.(name);
      return href && resolve(href);
    };
    const { html, sections } = render(markdown, { resolve, idOf, linkOfType: resolveType });
    if (sections[0]?.depth !== 1) throw new Error(`${DOCS}/${path} must begin with a title.`);
    return { path, title: sections[0].heading, html, sections };
  });

  /** The links in the lists of an index page, each page where it is first listed. @param {string} index */
  const contentsOf = (index) =>
    listedLinksIn(repository.read(`${DOCS}/${index}`))
      .map(({ href, ...link }) => ({ ...link, path: withoutAnchor(targetOf(`${DOCS}/${index}`, href) ?? "") }))
      .filter(({ path }, i, all) => path && !(path in BOOKS) && all.findIndex((other) => other.path === path) === i);
  const contents = new Map(Object.keys(BOOKS).map((index) => [index, contentsOf(index)]));
  contents.get(INDEX_PAGE)?.push(...contentsOf(SDK_PAGE));
  const books = Object.entries(BOOKS).map(([path, label]) => ({ group: "", path, label }));
  const contentsFor = (/** @type {Page} */ { path }) => contents.get(bookOf(path) ?? INDEX_PAGE) ?? [];
  const searchable = pages
    .filter(({ path }) => path !== INDEX_PAGE)
    .map((page) => ({ ...page, summary: contentsFor(page).find(({ path }) => path === page.path)?.summary ?? "" }));

  const present = new Map(pages.map((page) => [page.path, layOut(page, [...books, ...contentsFor(page)])]));

  // A node serves `x.md.html` as `x.md`.
  const texts = new Map([...present].map(([path, html]) => [`${path}.html`, html]));
  texts.set("index.html", present.get(INDEX_PAGE) ?? "");
  texts.set(NOT_FOUND.path, layOut(NOT_FOUND, [...books, ...contentsFor(NOT_FOUND)], "{root}manual/"));
  texts.set("search-index.json", JSON.stringify(createIndex(searchable)));
  return { texts, copies };
}
