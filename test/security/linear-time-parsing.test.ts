/**
 * T12: every function that parses untrusted text runs in linear time on any input. See worst-case-input.test.ts for
 * tests of whole commands.
 */

import assert from 'node:assert/strict';
import { HubError } from '../../core/base/errors';
import { fromEntryDocument, parseNewDocument, toEntryDocument } from '../../core/documents/authoring/entry-document';
import { replaceRelativeLinks } from '../../core/documents/authoring/relative-links';
import { toGuideView } from '../../core/documents/guides/guide';
import { readPageMarks } from '../../core/documents/guides/page-marks';
import { parseGuide } from '../../core/documents/guides/parse-guide';
import { readRecordFile } from '../../core/documents/records/read-file';
import { buildAgentPacket, rankSharedEntries } from '../../core/integrations/agent/context-packet';
import { formatFullGuide } from '../../core/integrations/agent/guide-results';
import { formatSearchAnswer } from '../../core/integrations/agent/tool-results';
import { parseSource } from '../../core/integrations/import/convert-sources';
import { parseImportFile } from '../../core/integrations/import/parse-file';
import { describeGuideText, resolvePathTargets } from '../../core/machine/cache-db/path-targets';
import { overrideBodyFields } from '../../core/model/context-files/body-fields';
import { diagnose } from '../../core/model/context-files/diagnose';
import { checkInput, cleanInput, parseContent } from '../../core/model/context-files/entry-input';
import { isPlaceholder } from '../../core/model/context-files/fields';
import type { EntryInput } from '../../core/model/context-files/model';
import { nestInput } from '../../core/model/context-files/nest-body';
import { parseContext } from '../../core/model/context-files/parse';
import { checkContent, type EntryType, normalizeContent, getTitle } from '../../core/model/entry/entry';
import { listQuestionWords } from '../../core/model/entry/mention-questions';
import { renderUntrustedEntry, toSingleLine } from '../../core/model/entry/untrusted-text';
import { buildVersionChains } from '../../core/model/entry/version-chains';
import { findSecret } from '../../core/model/protocol/secret-scanner';
import { parseStrictJson } from '../../core/model/protocol/strict-json';
import { buildNoteText } from '../../core/reading/page/build-note';
import { answerSearch, NO_ENTRIES } from '../../core/reading/search/answer';
import { findExcerpts, toBriefLines } from '../../core/reading/search/entry-passage';
import {
  parseAllWordsQuery,
  parseQuery,
  type SearchableEntry,
  searchInMemory,
  extractTopic,
} from '../../core/reading/search/search';
import { findBestLine } from '../../core/reading/search/snippet';
import { listPreviewLines, previewMention } from '../../core/reading/view/previews';
import { insertEntry } from '../support/insert-entry';
import { scaled } from '../support/scale';
import { WORST_TEXTS } from '../support/worst-case-texts';

const input = (type: EntryType, more: Partial<EntryInput> = {}): EntryInput => ({
  type,
  id: 'own',
  title: 'Own',
  date: '2026-01-01-000000',
  fields: {},
  ...more,
});

const entryOf = (content: string): SearchableEntry & { title: string; date: string } => ({
  id: 'e-1',
  type: 'decision',
  title: getTitle(content),
  content,
  date: '2026-01-01',
});
const SENDER = { origin: 'other', client: 'ada@laptop', sequence: 1 };

function packetOf(content: string): void {
  const local = [entryOf(content)];
  const shared = rankSharedEntries([{ ...entryOf(content), ...SENDER }], local, 0);
  for (const isForTask of [false, true])
    buildAgentPacket({ project: 'own', local, shared, isForTask, budgetBytes: 2 ** 24 });
}

function searchFor(content: string): void {
  const entries = [entryOf(content)];
  for (const question of [parseAllWordsQuery('x'), parseQuery('a question about x')]) {
    for (const hit of searchInMemory(question, entries)) {
      assert.ok(findBestLine(hit).length <= content.length);
      assert.ok(toBriefLines(findExcerpts(hit, 0)).length <= 2);
    }
  }
}

function searchGuide(text: string): void {
  const guide = toGuideView({ path: 'a.md', title: 'A question', document: text, lineMap: [] }, 'shop');
  const guides = [
    { termCounts: new Map([[guide, [1, 1]]]), entries: 1, length: text.length, documentFrequencies: [1, 1] },
  ];
  const answer = answerSearch({ query: parseQuery('a question about x'), filters: {} }, { ...NO_ENTRIES, guides });
  assert.match(formatSearchAnswer(answer, { shortIds: new Map() }), /^1 guide/);
  formatFullGuide({ ...guide, heading: 'x' }, 20_000);
}

const FUNCTIONS: Readonly<Record<string, (text: string) => unknown>> = {
  'searching a guide, and reading its section': searchGuide,
  'reading a guide': (text) => {
    const part = text.slice(0, text.length / 4);
    const bytes = Buffer.from(`---\ninput: ${part}\n---\n% a %%b <%= warning_text ${part} %>\n:::{toctree}\n${part}`);
    readPageMarks([['a.md', bytes]])
      .get('a.md')
      ?.isUnpublished();
    parseGuide('a.md.erb', bytes);
  },
  "resolving a guide's links": (document) =>
    resolvePathTargets(undefined, describeGuideText('shop', { path: 'docs/a.md', document }), {
      guides: [{ path: 'docs/a.md', title: 'A' }],
    }),
  'reading a decision record': (text) =>
    readRecordFile(
      { path: 'adr/01-a.md', name: '01-a.md', mayBeLog: false },
      ['# A', '## Status', '## Files', '## Decision']
        .map((heading) => `${heading}\n\n${text.slice(0, text.length / 8)}`)
        .join('\n\n'),
      () => false,
    ),
  'the rules of content': (text) => checkContent(normalizeContent(text)),
  'the search for secrets': findSecret,
  'strict JSON': (text) => parseStrictJson(JSON.stringify({ text })),
  'an entry of others': (text) =>
    renderUntrustedEntry({ ...entryOf(text), ...SENDER, timestamp: '2026-01-01T00:00:00Z' }),
  'a title of others': toSingleLine,
  'showing a reply': (text) => buildNoteText({ text: text.slice(0, text.length / 4), format: 'markdown' }),
  'previewing a mention': (text) => {
    const content = `A\n\n${text.slice(0, text.length / 4)} @ada`;
    listQuestionWords(content, ['ada']);
    listPreviewLines({ text: content, format: 'markdown' });
    previewMention({ sequence: 1, at: '', name: 'ada', client: '' }, { content });
  },
  'the packet for an agent': packetOf,
  'a search': searchFor,
  'a question': parseQuery,
  'what a text is about': (text) => extractTopic([text], text),
  'reading decisions': (text) => diagnose(parseContext('decision', text), text),
  'reading conventions': (text) => diagnose(parseContext('convention', text), text),
  'reading tasks': (text) => diagnose(parseContext('task', text), text),
  'adding a decision': (text) => insertEntry(text, input('decision')),
  'adding a convention': (text) => insertEntry(text, input('convention')),
  'copying an entry': (text) => checkInput(cleanInput(input('decision', parseContent('decision', text)))),
  'reading a new document': (text) => {
    const parsed = parseNewDocument('decision', `---\na: ${text.slice(0, text.length / 4)}\n---\n${text}`);
    nestInput(overrideBodyFields(input('decision', { ...parsed, fields: { status: '' } })));
  },
  "moving a document's links": (text) => replaceRelativeLinks(text.slice(0, text.length / 4), () => '/a'),
  "editing an entry's document": (text) => {
    const entryText = `## [2026-01-01] ${text}`;
    fromEntryDocument('decision', entryText, `${toEntryDocument('decision', entryText)}\n## a`);
  },
  'importing a decision record': (text) => parseImportFile('doc/adr/0001-x.md', `# 1. X\n\n${text}`),
  'importing what was decided': (text) => parseImportFile('doc/adr/0001-x.md', `# 1. X\n\n## Decision\n\n${text}`),
  'reading a replacement': (text) =>
    parseSource(
      { source: 'adr/0001-x.md', text: `# X\n\n## Status\n\nSuperseded by ${text.slice(0, text.length / 4)}` },
      () => false,
    ),
  'importing guidelines': (text) => parseImportFile('AGENTS.md', `# A\n\n## B\n\n${text}`),
  'importing a log': (text) =>
    parseImportFile('decisionLog.md', `# Log\n\n2025-05-02: a\n2025-05-03: ${text.slice(0, text.length / 4)}`),
  'importing rules': (text) => parseImportFile('.cursorrules', text),
  'looking for placeholders': isPlaceholder,
};

const BYTES = scaled(64, 256) * 1024;
/** Work that takes less time than this is fast enough, however it grows. */
const FLOOR_MS = scaled(100, 1_500);
/** The baseline runs the work this many times, on inputs that are this many times smaller. */
const PARTS = 16;
/** Compared with the baseline, linear work takes about as long, and quadratic work 16 times as long. */
const MAX_RATIO = 4;
const ATTEMPTS = 4;

/** Measures CPU time, which is barely affected by other load. Rejecting the input counts as a valid result. */
function cpuMs(work: () => unknown): number {
  const before = process.cpuUsage();
  try {
    work();
  } catch (error) {
    if (!(error instanceof HubError)) throw error;
  }
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1_000;
}

/**
 * Asserts that the work grows linearly with its input. Compilation and garbage collection can inflate a measurement, so
 * the test fails only if every attempt is too slow.
 * @param prepare creates an input of the given size, and returns the work to measure
 */
function assertLinear(what: string, size: number, prepare: (size: number) => () => unknown): void {
  const work = prepare(size);
  const attempts: string[] = [];
  while (attempts.length < ATTEMPTS) {
    const spent = cpuMs(work);
    if (spent <= FLOOR_MS) return;
    const part = prepare(size / PARTS);
    const baseline = Array.from({ length: PARTS }, () => cpuMs(part)).reduce((sum, ms) => sum + ms);
    if (spent <= MAX_RATIO * baseline) return;
    attempts.push(`${Math.round(spent)} ms against a baseline of ${Math.round(baseline)} ms`);
  }
  assert.fail(`${what}: ${attempts.join(', ')}`);
}

describe('T12: worst-case input', function () {
  this.timeout(300_000);

  for (const [what, work] of Object.entries(FUNCTIONS)) {
    it(`does not slow down ${what}`, () => {
      for (const [name, createText] of Object.entries(WORST_TEXTS)) {
        assertLinear(name, BYTES, (bytes) => {
          const text = createText(bytes);
          return () => work(text);
        });
      }
    });
  }

  it('JSON with stray colons is rejected at the first one', () => {
    assertLinear('colons', 256 * 1024, (bytes) => {
      const text = `{"${'\\u0061'.repeat(bytes / 12)}":1,"b":[${'{:}'.repeat(bytes / 6)}`;
      return () => parseStrictJson(text);
    });
  });

  it('a project with tens of thousands of entries that match every query does not slow down search', () => {
    assertLinear('flood', 20_000, (length) => {
      const flood = Array.from({ length }, (_, index) => ({ ...entryOf('cache'), id: `f-${index}`, origin: 'flood' }));
      const all = [...flood, { ...entryOf('The other cache'), id: 'o-1', origin: 'other' }];
      return () =>
        assert.ok(searchInMemory(parseQuery('cache'), all, { limit: 100 }).some(({ entry }) => entry.id === 'o-1'));
    });
  });

  it('an entry edited tens of thousands of times has one newest version', () => {
    assertLinear('versions', 48_000, (length) => {
      const versions = Array.from({ length }, (_, index) => ({
        id: `v-${index}`,
        ...(index === 0 ? {} : { supersedes: `v-${index - 1}` }),
      }));
      return () => {
        const chains = buildVersionChains(versions);
        assert.ok(versions.every(({ id }) => chains.get(id)?.at(-1)?.id === `v-${length - 1}`));
      };
    });
  });
});
