// SPDX-License-Identifier: Apache-2.0
/** The search of the manual. The build creates the index, and the browser loads it when somebody begins to search. */
import lunr from "lunr";

/**
 * @typedef {{ path: string, title: string, id: string, heading: string, text: string }} Passage a section; the first of a page has no `id`
 * @typedef {{ passages: Passage[], index: object }} SearchIndex
 * @typedef {{ text: string, isMatch: boolean }[]} Excerpt
 * @typedef {{ href: string, title: string, heading: string, excerpt: Excerpt }} Result
 */

/** How much a match counts in each field. `summary` is what the index page says about a page. */
const BOOSTS = { title: 2, summary: 1, heading: 2, text: 1 };
/** How much a match counts if it is only a prefix or has a typing error. */
const INEXACT_BOOST = 0.2;
/** How much each further section of a page counts for the page's rank, compared with the one before it. */
const NEXT_SECTION_WEIGHT = 0.3;
const PAGES_MAX = 8;
const SECTIONS_PER_PAGE = 2;
const QUERY_WORDS_MAX = 20;
const EXCERPT_WORDS = 28;
const WORDS_BEFORE_MATCH = 8;

const WORD = /[\p{L}\p{N}]+(?:['_-][\p{L}\p{N}]+)*/gu;

const stem = (/** @type {string} */ word) => lunr.stemmer(new lunr.Token(word.toLowerCase())).toString();

const isStopWord = (/** @type {string} */ word) => !lunr.stopWordFilter(new lunr.Token(word.toLowerCase()));

/** The terms of a text. A compound such as `take-over` or `keepSeconds` counts as a whole and as its parts. @param {string} text */
const termsOf = (text) =>
  (text.match(WORD) ?? []).flatMap((word) => {
    const parts = word.replace(/'.*/, "").split(/[_-]|(?<=\p{Ll})(?=\p{Lu})/u);
    return (parts.length > 1 ? [parts.join(""), ...parts] : parts).filter((part) => !isStopWord(part)).map(stem);
  });

/** @param {(import("./site.js").Page & { summary: string })[]} pages @returns {SearchIndex} */
export function createIndex(pages) {
  const builder = new lunr.Builder();
  for (const [field, boost] of Object.entries(BOOSTS)) builder.field(field, { boost });
  /** @type {Passage[]} */
  const passages = [];
  for (const { path, title, summary, sections } of pages) {
    for (const { depth, id, heading, text } of sections) {
      const fields = { title, summary, heading, text };
      builder.add({ id: passages.length, ...Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, termsOf(value)])) });
      passages.push({ path, title, text, ...(depth > 1 ? { id, heading } : { id: "", heading: "" }) });
    }
  }
  return { passages, index: builder.build().toJSON() };
}

/** The words around the first match in the line that has most of the terms. @param {string} text @param {Set<string>} terms */
function excerptOf(text, terms) {
  const matchesIn = (/** @type {string} */ part) => new Set(termsOf(part).filter((term) => terms.has(term))).size;
  const [{ line }] = text.split("\n").map((line) => ({ line, matches: matchesIn(line) })).sort((a, b) => b.matches - a.matches);
  const words = line.split(" ");
  const start = Math.max(0, Math.min(words.findIndex(matchesIn) - WORDS_BEFORE_MATCH, words.length - EXCERPT_WORDS));
  const end = start + EXCERPT_WORDS;
  const shown = `${start ? "… " : ""}${words.slice(start, end).join(" ")}${end < words.length ? " …" : ""}`;
  return shown.split(new RegExp(`(${WORD.source})`, "u")).map((part) => ({ text: part, isMatch: matchesIn(part) > 0 }));
}

/**
 * @param {SearchIndex} searchIndex
 * @returns {(query: string) => Result[]} finds the best sections of the best pages. A query has no syntax, and need not match as a whole
 */
export function createSearch({ passages, index: stored }) {
  const index = lunr.Index.load(stored);
  const isKnown = (/** @type {string} */ term) => term in index.invertedIndex;

  /** @param {string} text */
  function find(text) {
    const words = (text.match(WORD) ?? []).slice(0, QUERY_WORDS_MAX);
    // "back up" also finds "backup", and "log in" finds "login".
    const joined = words.slice(1).map((word, i) => stem(stem(words[i]) + word)).filter(isKnown);
    const terms = new Set([...termsOf(words.join(" ")), ...joined]);
    const unfinished = words.at(-1)?.toLowerCase() ?? "";
    if (!terms.size) return [];
    return index.query((query) => {
      for (const term of terms) {
        query.term(term, isKnown(term) || !/^\p{L}{5,20}$/u.test(term) ? {} : { editDistance: 1, boost: INEXACT_BOOST });
      }
      if (text.toLowerCase().endsWith(unfinished) && !isKnown(stem(unfinished)) && !isStopWord(unfinished)) {
        query.term(`${unfinished}*`, { boost: INEXACT_BOOST });
      }
    });
  }

  return (query) => {
    const hits = find(query)
      .map(({ ref, score, matchData }) => {
        const terms = new Set(Object.keys(matchData.metadata));
        return { passage: passages[Number(ref)], terms, score: score * terms.size };
      })
      .sort((a, b) => b.score - a.score);
    const pages = [...new Set(hits.map(({ passage }) => passage.path))].map((path) => {
      const own = hits.filter(({ passage }) => passage.path === path);
      return { own, score: own.reduce((sum, { score }, i) => sum + score * NEXT_SECTION_WEIGHT ** i, 0) };
    });
    return pages
      .sort((a, b) => b.score - a.score)
      .slice(0, PAGES_MAX)
      .flatMap(({ own }) => own.slice(0, SECTIONS_PER_PAGE))
      .map(({ passage: { path, title, id, heading, text }, terms }) =>
        ({ href: id ? `${path}#${id}` : path, title, heading, excerpt: excerptOf(text, terms) }));
  };
}
