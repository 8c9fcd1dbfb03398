// SPDX-License-Identifier: Apache-2.0
/**
 * The manual as a node serves it. Pages keep their names, so a link between two of them is the same there and in a repository browser.
 *
 * | a link to | becomes |
 * | --- | --- |
 * | a page or an image | a link to it |
 * | the configuration file | a link to the page of settings |
 * | another file in `conf` or `src` | a link to a copy as plain text |
 * | anything else in the repository | its label |
 */
import { posix } from "node:path";
import { layOut, linkBetween } from "./layout.js";
import { listedLinksIn, render } from "./markdown.js";
import { createIndex } from "./search.js";
import { settingsPage } from "./settings.js";

/**
 * @typedef {object} Repository paths are relative to its root
 * @property {string[]} pages the Markdown files in src/docs, relative to that folder
 * @property {(path: string) => boolean} isFile
 * @property {(path: string) => string} read
 *
 * @typedef {{ path: string, title: string, keywords: string, html: string, sections: import("./markdown.js").Section[] }} Page
 */

const DOCS = "src/docs";
const CONFIGURATION = "conf/rtm-locks.yaml";
const INDEX_PAGE = "README.md";
const SETTINGS_PAGE = "reference/settings.md";
/** Other words and phrases that readers use for a page's topic. Only the search sees them. */
const KEYWORDS = /^<!-- keywords: ([^]*?)-->/m;

/**
 * @param {Repository} repository
 * @returns {{ texts: Map<string, string>, copies: Map<string, string> }} by path in the manual: a file's text, or its source's path
 */
export function createSite(repository) {
  const sources = new Map(repository.pages.map((path) => [path, repository.read(`${DOCS}/${path}`)]));
  sources.set(SETTINGS_PAGE, settingsPage(repository.read(CONFIGURATION), linkBetween(`${DOCS}/${SETTINGS_PAGE}`, CONFIGURATION)));
  /** @type {Map<string, string>} */
  const copies = new Map();

  /** Where the manual has the file that a link on a page names. @param {string} page @param {string} href */
  function targetOf(page, href) {
    const source = posix.join(DOCS, posix.dirname(page), href.replace(/#.*/, ""));
    const inDocs = posix.relative(DOCS, source);
    if (sources.has(inDocs)) return inDocs;
    if (source === CONFIGURATION && page !== SETTINGS_PAGE) return SETTINGS_PAGE;
    if (!/^(conf|src)\//.test(source) || !repository.isFile(source)) return undefined;
    const path = /\.(png|svg)$/.test(source) && source.startsWith(DOCS) ? inDocs : `files/${source}.txt`;
    copies.set(path, source);
    return path;
  }

  /** @param {string} page @param {string} href */
  function resolve(page, href) {
    if (/^(#|\w+:)/.test(href)) return href;
    const target = targetOf(page, href);
    return target && linkBetween(page, target) + (sources.has(target) ? href.replace(/^[^#]*/, "") : "");
  }

  /** @type {Page[]} */
  const pages = [...sources].map(([path, markdown]) => {
    const idOf = path === SETTINGS_PAGE ? (/** @type {string} */ name) => name : undefined;
    const { html, sections } = render(markdown, { resolve: (href) => resolve(path, href), idOf });
    if (sections[0]?.depth !== 1) throw new Error(`${DOCS}/${path} must begin with a title.`);
    const keywords = KEYWORDS.exec(markdown)?.[1].replaceAll("\n", " ") ?? "";
    return { path, title: sections[0].heading, keywords, html, sections };
  });

  // The sidebar has the links in the lists of the index page, each target where it is first listed.
  const contents = listedLinksIn(sources.get(INDEX_PAGE) ?? "")
    .flatMap(({ href, ...link }) => {
      const path = targetOf(INDEX_PAGE, href);
      return path ? [{ ...link, path }] : [];
    })
    .filter(({ path }, i, all) => all.findIndex((other) => other.path === path) === i);
  const searchable = pages
    .filter(({ path }) => path !== INDEX_PAGE)
    .map((page) => ({ ...page, summary: contents.find(({ path }) => path === page.path)?.summary ?? "" }));
  const sidebar = [{ group: "", path: INDEX_PAGE, label: "All pages" }, ...contents];

  // A node serves `x.md.html` as `x.md`.
  const texts = new Map(pages.map((page) => [`${page.path}.html`, layOut(page, sidebar)]));
  texts.set("index.html", texts.get(`${INDEX_PAGE}.html`) ?? "");
  texts.set("search-index.json", JSON.stringify(createIndex(searchable)));
  return { texts, copies };
}
