// SPDX-License-Identifier: Apache-2.0
/** The code in src/manual, which writes the manual that a node serves. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSearch } from "../../manual/search.js";
import { createSite } from "../../manual/site.js";

const CONFIGURATION = `# Every setting.
#
#   rtm-locks config check

# The port.
http:
  # Files such as <name>_*.pem, or \`none\`.
  # A second paragraph.
  tlsCertificate: ""
  tlsKey: []

# Receivers.
webhooks:
  # shop:
  #   url: https://shop.example.com
`;

const OPEN_API = `
info: {description: About **the API**.}
servers: [{url: "http://localhost:8080"}]
paths:
  /leases/{id}:
    parameters: [{$ref: "#/components/parameters/id"}]
    patch:
      summary: Extends a lease.
      requestBody:
        content:
          application/json: {schema: {required: [seconds], properties: {seconds: {type: integer, maximum: 60, description: a | b}}}}
      responses:
        "200": {description: The lease., content: {application/json: {schema: {$ref: "#/components/schemas/Lease"}, example: {id: x}}}}
components:
  parameters:
    id: {name: id, in: path, schema: {type: string}}
  schemas:
    Lease: {type: object, properties: {locks: {type: array, items: {properties: {mode: {enum: [shared]}}}}}}
`;

const TYPES = `import type RTM from "./rtm-locks.js";

/** Options of a {@link LockHandle}. */
export interface Options
  extends Base {
  /**
   * Saves after this long.
   * @example lockHandle(rtm, { saveAfterMs: 1 });
   */
  saveAfterMs?: number;
  /** One form. */
  open(
    name: string,
  ): void;
  /** Another form. */
  open(): void;
}
`;

const DERIVED_TYPES = `import type { Options } from "../handle.js";

export interface Named<T extends object = {}> extends Options {
  name: "Options";
}
/** Unlike {@link Named}, it has no name. */
export interface Omitted extends Omit<Named<() => void>, "name" | "open">, Error {}
export interface Picked extends Partial<Pick<Named, "name">>, Omitted {}
export interface Redeclared extends Named, Options {
  open(): void;
}
export type Combined<T = any> = Omitted & Pick<Named<T>, "open">;
export type Either = Named<A> | Named<B>;
`;

const JAVA = `package io.rtmlocks.client;

/** A {@code Grant} of a lock. */
public final class Grant extends Base {
    /** Not for users. */
    void hidden() {}

    /**
     * Renews it.
     *
     * @param terms the new options
     * @throws LocksException if the service refuses
     */
    @Override
    public boolean renew(Options terms) {
        return true;
    }

    public interface Listener {
        /** Called once. */
        void onLost(String cause) throws Exception;
    }
}
`;

/** The manual with the page guides/a.md. */
function siteWith(markdown, moreFiles) {
  const files = {
    "conf/rtm-locks.yaml": CONFIGURATION,
    "conf/nginx.conf": "",
    "LICENSE": "",
    "src/main/resources/api/openapi.yaml": OPEN_API,
    "src/main/resources/admin/openapi.yaml": OPEN_API,
    "src/main/js/handle.d.ts": TYPES,
    "src/main/js/testing/index.d.ts": DERIVED_TYPES,
    "src/main/js/base/internal.d.ts": TYPES,
    "src/main/java/io/rtmlocks/client/Grant.java": JAVA,
    "src/main/java/io/rtmlocks/client/Inner.java": "final class Inner {\n    public void run() {}\n}",
    "src/main/java/io/rtmlocks/client/Base.java": "abstract class Base {\n    public void close() {}\n}",
    "src/docs/protocol/README.md": "# Protocol\n\n## Contents\n\n- [Frames](frames.md)\n\n## Checklist\n\n1. [Read](../b.md)",
    "src/docs/protocol/frames.md": "# Frames",
    "src/docs/internals/README.md": "# For contributors",
    "src/docs/diagrams/states.svg": "",
    "src/docs/README.md": "# Manual\n\n## Guides\n\n- [First](guides/a.md), [again](guides/a.md#x)\n\n## More\n\n- [Second](b.md)",
    "src/docs/reference/sdk.md": "# SDK\n\n## Entry points\n\n- [Testing](../../main/js/testing/index.d.ts)",
    "src/docs/b.md": "# B",
    "src/docs/guides/a.md": markdown,
    ...moreFiles,
  };
  const { texts, copies } = createSite({
    list: (folder) => Object.keys(files).filter((path) => path.startsWith(`${folder}/`)).map((path) => path.slice(folder.length + 1)),
    isFile: (path) => path in files,
    read: (path) => files[path],
  });
  const search = createSearch(JSON.parse(texts.get("search-index.json")));
  return { page: texts.get("guides/a.md.html"), settings: texts.get("reference/settings.md.html"), texts, copies, search };
}

function assertContains(text, ...parts) {
  for (const part of parts) assert.ok(text.includes(part), `${part} is missing in\n${text}`);
}

test("links_leadToWhatANodeServes_orBecomeText", () => {
  const { page, copies } = siteWith(`# A
    \n[up](../b.md#start), [here](#a), [far](https://example.com/), [settings](../../../conf/rtm-locks.yaml),
    [file](../../../conf/nginx.conf#L3), [out](../../../LICENSE), [folder](../../../conf/), ![States](../diagrams/states.svg)`);
  assertContains(
    page,
    '<a href="../b.md#start">up</a>, <a href="#a">here</a>, <a href="https://example.com/">far</a>',
    '<a href="../reference/settings.md">settings</a>',
    '<a href="../files/conf/nginx.conf.txt">file</a>, out, folder, <img src="../diagrams/states.svg" alt="States">',
    'href="../../css/manual.css"',
  );
  assert.equal(copies.get("files/conf/nginx.conf.txt"), "conf/nginx.conf");
  assert.equal(copies.get("diagrams/states.svg"), "src/docs/diagrams/states.svg");
});

test("markup_isShownAsText_andCodeIsHighlighted", () => {
  const { page } = siteWith("# Use `<rtm-lock>`\n\nA <script> b <i\n\n<!-- note -->\n\n```js\nconst a = '<b>';\n```\n\n```other\n<i>\n```");
  assertContains(page, "<title>Use &lt;rtm-lock&gt;</title>", "A &lt;script&gt; b &lt;i");
  assertContains(page, '"hljs-keyword">const<', "&lt;b&gt;", "&lt;i&gt;");
  assert.doesNotMatch(page, /note/);
});

test("headings_getTheAnchorsOfARepositoryBrowser", () => {
  const { page } = siteWith("# A\n\n## 1. `withLock` & co_op\n\n## Same\n\n### Same");
  assertContains(page, '<h2 id="1-withlock--co_op">', '<h2 id="same">', '<h3 id="same-1">');
});

test("pageWithoutATitle_failsTheBuild", () => {
  assert.throws(() => siteWith("Text"), /guides\/a.md must begin with a title/);
});

test("sidebar_followsTheIndexPage_andListsTheHeadingsOfTheCurrentOne", () => {
  const { page } = siteWith("# A\n\n## Step\n\n### Detail");
  assertContains(
    page,
    '<details open><summary>Guides</summary>\n<ul><li><a href="a.md" aria-current="page">First</a>'
      + '<ul><li><a class="heading" href="#step">Step</a></li></ul></li></ul></details>',
    '<details><summary>More</summary>\n<ul><li><a href="../b.md">Second</a>',
    '<details><summary>Entry points</summary>\n<ul><li><a href="../reference/sdk/testing.md">Testing</a>',
  );
});

test("book_hasASidebarOfItsOwn_thatLinksToTheOtherBooks", () => {
  const page = siteWith("# A").texts.get("protocol/frames.md.html");
  assertContains(page, '<a href="../README.md">Manual</a>', '<a href="frames.md" aria-current="page">Frames</a>');
  assert.doesNotMatch(page, /Guides|Checklist/);
});

test("types_becomeAPage_withASectionForEachMember", () => {
  const { page, texts, search } = siteWith('# A\n\n[types](../../main/js/handle.d.ts "Options.open")');
  const types = texts.get("reference/sdk/handle.md.html");
  assertContains(page, 'href="../reference/sdk/handle.md#optionsopen"');
  assertContains(types, '<h2 id="options">', "<p>Options of a <code>LockHandle</code>.</p>", "<p>Saves after this long.</p>\n<pre");
  assertContains(types, '<h3 id="optionsopen">', "One form.", "Another form.");
  assert.doesNotMatch(types, /optionsopen-1|import/);
  assert.deepEqual(search("saveAfterMs").map(({ href }) => href), ["reference/sdk/handle.md#optionssaveafterms"]);
});

test("types_areReadInAnyLayout_andUnderTheNamesOfTheirImports", () => {
  const types = `import type { Options as Base } from "./handle.js";
    export interface Options extends Base {
// Not for users.
/** Größe ≤ 1 */ size: 1;
\t/** The last. */ last(): void }`;
  const page = siteWith("# A", { "src/main/js/server.d.ts": types }).texts.get("reference/sdk/server.md.html");
  assertContains(page, '<h3 id="optionssize">', "<p>Größe ≤ 1</p>", '<h3 id="optionslast">', "<p>The last.</p>");
  assertContains(page, '<a href="handle.md#options">Base</a>', 'href="handle.md#optionssaveafterms"');
});

test("type_listsItsInheritedMembers", () => {
  const page = siteWith("# A").texts.get("reference/sdk/testing.md.html");
  const inherited = page.split('<h2 id="').slice(1).map((section) =>
    [section.split('"')[0], [...section.matchAll(/<tr>\n<td><a [^>]*><code>([^<]*)/g)].map(([, name]) => name)]);
  assert.deepEqual(Object.fromEntries(inherited), {
    named: ["saveAfterMs?", "open()"],
    omitted: ["saveAfterMs?"],
    picked: ["name?", "saveAfterMs?"],
    redeclared: ["name", "saveAfterMs?"],
    combined: ["saveAfterMs?", "open()"],
    either: [],
  });
  assertContains(page, 'href="handle.md#optionssaveafterms"', "<td>Saves after this long.</td>");
});

test("typeNames_linkToTheirSections_exceptInStrings", () => {
  const { texts } = siteWith("# A");
  const page = texts.get("reference/sdk/testing.md.html");
  assertContains(page, '<a href="handle.md#options">Options</a>', '<a href="#named">Named</a>', 'Unlike <a href="#named"><code>Named');
  assertContains(page, "&quot;Options&quot;", ">Error</span>");
  assertContains(texts.get("reference/java.md.html"), '<a href="#grant">Grant</a>', '<a href="#grantlistener">Listener</a>');
});

test("checkbox_isLabelledByItsItem", () => {
  for (const gap of ["\n", "\n\n"]) {
    const { page } = siteWith(`# A\n\n- [ ] Back *up*.${gap}- [x] Done.\n  - Detail`);
    assertContains(page, '<label><input type="checkbox"> Back <em>up</em>.</label>', " checked> Done.</label>");
  }
});

test("javadoc_ofWhatIsPublic_becomesAPage", () => {
  const { page, texts } = siteWith("# A\n\n[class](../../main/java/io/rtmlocks/client/Grant.java)");
  const java = texts.get("reference/java.md.html");
  assertContains(page, 'href="../reference/java.md#grant"');
  assertContains(java, '<h2 id="grant">', "<code>Grant</code></a> of a lock.", '<h3 id="grantrenew">', "Called once.");
  assertContains(java, "<code>terms</code>: the new options", "Throws <code>LocksException</code> if the service refuses");
  assertContains(java, '<h3 id="grantclose">');
  assert.doesNotMatch(java, /Not for users|Inner/);
});

test("openApi_becomesAPage_withFieldsResponsesAndExamples", () => {
  const api = siteWith("# A").texts.get("reference/http-api.md.html").replaceAll("\n", "");
  assertContains(api, "<strong>the API</strong>", "<code>PATCH /leases/{id}</code>", "<td><code>id</code></td><td>path</td>");
  assertContains(api, "<td><code>seconds</code> (required)</td><td>integer, at most 60</td><td>a | b</td>", "&quot;x&quot;");
  assertContains(api, '<a href="#schema-lease">Lease</a>', '<h3 id="schema-lease">', "<code>locks[].mode</code>");
});

test("settings_haveTheirCommentsDefaultsAndVariables", () => {
  const { settings, search } = siteWith("# A");
  const description = "<p>Files such as &lt;name&gt;_*.pem, or <code>none</code>.</p>\n<p>A second paragraph.</p>";
  assertContains(settings, 'href="../files/conf/rtm-locks.yaml.txt"', "<code>rtm-locks config check", "<p>The port.</p>", "shop:");
  assertContains(
    settings.slice(settings.indexOf('<h3 id="http.tlsKey">')),
    `${description}\n<p>Default: <code>[]</code>. Variable: <code>RTM_HTTP_TLS_KEY</code>.</p>`,
  );
  for (const query of ["http.tlsKey", "RTM_HTTP_TLS_KEY"]) assert.equal(search(query)[0].href, "reference/settings.md#http.tlsKey");
});

test("search_findsStemsPrefixesTypingErrorsAndPartsOfNames", () => {
  const { search } = siteWith("# A\n\n## Step\n\nFirst.\n\nRestoring a backup takes `keepSeconds`.");
  for (const query of ["restores", "resto", "bakup", "back up", "keep", "KEEPSECONDS"]) {
    assert.deepEqual(search(query).map(({ href }) => href), ["guides/a.md#step"], query);
  }
  const [{ excerpt }] = search("restore");
  assert.equal(excerpt.map(({ text, isMatch }) => (isMatch ? `[${text}]` : text)).join(""), "[Restoring] a backup takes keepSeconds.");
});

test("query_hasNoSyntax", () => {
  const { search } = siteWith("# A");
  for (const query of ["", " ", "the", "*", "text:^~+-", "constructor", "__proto__", "x".repeat(5000)]) assert.deepEqual(search(query), []);
});

test("commonWordOfTheApi_countsOnlyByItself", () => {
  const { search } = siteWith("# A\n\n## One\n\nCall `getLock`.\n\n## Two\n\nA ticket.");
  assert.deepEqual(search("get").map(({ href }) => href), ["guides/a.md#one"]);
  assert.deepEqual(search("get a ticket").map(({ href }) => href), ["guides/a.md#two"]);
});

test("search_findsASynonym", () => {
  assert.deepEqual(siteWith("# A\n\nIt needs memory.").search("RAM").map(({ href }) => href), ["guides/a.md"]);
});
